import { isDeepStrictEqual } from "node:util";
import type * as pulumi from "@pulumi/pulumi";
import { gatedExceptInPreview, withoutDependencies } from "../../internal/pulumi/gated.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { ScriptRun } from "../../internal/state/scriptRun.ts";
import { variablesUnchanged } from "../access/lastRun.ts";
import type { HostScriptArgs } from "./args.ts";
import { hostIdentityOf, livesOnCluster, type Step } from "./step.ts";

// A script's triggers are the values whose change makes Pulumi run `down`, and then `up`.

type Triggers = pulumi.Input<unknown[]>;

/** Returns the values of the variables in `identity`. */
export function identityOf(args: HostScriptArgs): pulumi.Input<string>[] {
  const { identity = [], livesOn = identity, variables = {} } = args;
  return identity.map((name) => {
    const value = variables[name] ?? "";
    return livesOn.includes(name) ? value : withoutDependencies(value);
  });
}

export async function triggersOf(step: Step, twin: ScriptRun | undefined): Promise<Triggers> {
  const triggers = [...hostIdentityOf(step.host), ...identityOf(step.args)];
  const last = (await step.lastRun) ?? twin;
  if (!last?.triggers) return triggers;
  const recorded = [...last.triggers];
  if (step.holder) return onVm(step, last, recorded, triggers);
  // Another manager changes nothing for an object of the cluster.
  if (livesOnCluster(step.args) && (await hasSameIdentity(step, last)))
    return keeping(recorded, triggers);
  // If a release has added variables to the end of `identity` or has removed some, the script still
  // manages the same object. So the list keeps its recorded length until a value changes.
  const keepsLength = recorded.length !== triggers.length && (await hasSameIdentity(step, last));
  return keepsLength ? recorded.map((value, index) => triggers[index] ?? value) : triggers;
}

const hasSameIdentity = ({ args }: Step, last: ScriptRun): Promise<boolean> =>
  variablesUnchanged(last, args.identity ?? [], args.variables ?? {});

/**
 * On a VM, the variables decide, and the recorded triggers stay unless `down` has something to
 * remove. So a script survives that its host gets a `resource`, and no CLI dials a replaced VM.
 */
async function onVm(
  step: Step,
  last: ScriptRun,
  recorded: unknown[],
  triggers: pulumi.Input<string>[],
): Promise<Triggers> {
  const whereabouts = await step.whereabouts;
  const mustRemove =
    whereabouts === "on former host" ||
    (whereabouts === "here" && !(await hasSameIdentity(step, last)));
  if (!mustRemove) return keeping(recorded, triggers);
  // The recorded triggers may be older than the last run, and so equal the new values by chance.
  return (await areAsRecorded(triggers, recorded)) ? [...triggers, "again"] : triggers;
}

/** Returns the recorded values, with the dependencies of `triggers`. */
async function keeping(recorded: unknown[], triggers: pulumi.Input<string>[]): Promise<Triggers> {
  return (await areAsRecorded(triggers, recorded))
    ? triggers
    : gatedExceptInPreview(recorded, triggers);
}

const areAsRecorded = async (triggers: Triggers, recorded: unknown[]): Promise<boolean> =>
  isDeepStrictEqual(await valueIfKnown(triggers), recorded);
