import { isDeepStrictEqual } from "node:util";
import type * as pulumi from "@pulumi/pulumi";
import { gatedExceptInPreview, withoutDependencies } from "../../internal/pulumi/gated.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { ScriptRun } from "../../internal/state/scriptRun.ts";
import { variablesUnchanged } from "../access/lastRun.ts";
import type { Host } from "../machines/host.ts";
import type { HostScriptArgs } from "./args.ts";
import type { Step } from "./step.ts";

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

/**
 * Returns the host's contribution to a script's triggers. The address of a host that Pulumi manages
 * is left out, because a replacement would connect to the old host, which may no longer exist. Any
 * other address may be a floating address, which is not what the script's object lives on.
 */
const hostIdentityOf = (host: Host): pulumi.Input<string>[] =>
  host.kind === "ssh" && !host.resource
    ? [host.identity ?? withoutDependencies(host.connection.host)]
    : [];

export async function triggersOf(step: Step): Promise<Triggers> {
  const triggers = [...hostIdentityOf(step.host), ...identityOf(step.args)];
  const last = await step.lastRun;
  if (!last?.triggers) return triggers;
  const recorded = [...last.triggers];
  if (step.holder) return onVm(step, last, recorded, triggers);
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
  const isAsRecorded = isDeepStrictEqual(await valueIfKnown(triggers), recorded);
  // The recorded triggers may be older than the last run, and so equal the new values by chance.
  if (mustRemove) return isAsRecorded ? [...triggers, "again"] : triggers;
  return isAsRecorded ? triggers : gatedExceptInPreview(recorded, triggers);
}
