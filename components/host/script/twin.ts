import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { isLab } from "../../internal/pulumi/commandLines.ts";
import { perRun, possibleUrns, refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedUnderAlias } from "../../internal/state/aliases.ts";
import { recordedState, storedChild } from "../../internal/state/fromSdk.ts";
import { StepIdRecord } from "../../internal/state/records/script.ts";
import { nameOf, stepNameOf } from "../../internal/state/resource.ts";
import { type ScriptRun, scriptRunOf } from "../../internal/state/scriptRun.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { nameIn, parentUrn, typesIn } from "../../internal/util/urn.ts";
import { variablesUnchanged } from "../access/lastRun.ts";
import { livesOnCluster, type Step, stepIdOf } from "./step.ts";

// A script accepts the object that an earlier run has made. So a script with a new resource name
// would adopt the object of its former self, its *twin*, which Pulumi then deletes with the object.

const declaredNames = perRun(() => new Set<string>());

/**
 * Returns the twin that Pulumi must take for a new script, if there is a twin. Rejects unless the
 * two are one resource.
 */
export async function acceptedTwinOf(
  step: Step,
  opts: pulumi.CustomResourceOptions,
): Promise<ScriptRun | undefined> {
  declaredNames().add(step.resourceName);
  const twin = await twinOf(step, opts);
  if (!twin) return undefined;
  // A host's `name` is part of the resource's name, and a program cannot give a child an alias.
  const hasOnlyOtherHostName = hasStepId(twin, step.name, step);
  // After a failed update, Pulumi no longer passes a component's aliases on to its children.
  if (hasOnlyOtherHostName || (await isAliasedTo(twin, step, opts))) return twin;
  const problem =
    `${step.resourceName} would take over the object of ${nameOf(twin)}, and Pulumi would then ` +
    `delete ${nameOf(twin)} with that object.\n${await adviceFor(twin, step, opts.parent)}`;
  throw refusal(forTerminal(problem), opts.parent);
}

async function twinOf(step: Step, opts: pulumi.ResourceOptions): Promise<ScriptRun | undefined> {
  const { args } = step;
  const identity = identityOf(step, opts.parent);
  // The labs choose their own resource names.
  if (!identity || step.isIdle || args.reaches || isLab() || (await step.lastRun)) return undefined;
  const dropped = (await recordedState())
    .filter((each) => !declaredNames().has(nameOf(each)))
    .filter((each) => [stepNameOf(each), nameOf(each)].some((name) => hasStepId(each, name, step)))
    .map(scriptRunOf);
  for (const run of dropped) {
    const isSameObject =
      (await isInSamePlace(run, step)) && (await variablesUnchanged(run, identity, step.variables));
    if (isSameObject) return run;
  }
  return undefined;
}

/** True if a recorded step has run the same file under `name`. */
const hasStepId = (run: Pick<ScriptRun, "urn" | "type">, name: string, { script }: Step): boolean =>
  StepIdRecord.read(run)?.stepId === stepIdOf(name, script);

/** Our own scripts have no object to share unless they have an `identity`. */
function identityOf({ args }: Step, parent?: pulumi.Resource): readonly string[] | undefined {
  const isOurs = parent !== undefined && pulumi.resourceType(parent).startsWith("dockernet:");
  return args.identity ?? (isOurs ? undefined : Object.keys(args.variables ?? {}));
}

async function isInSamePlace(run: ScriptRun, step: Step): Promise<boolean> {
  const { host, args } = step;
  if (livesOnCluster(args)) return true;
  if (host.kind === "local" || !run.connection) return host.kind === "local" && !run.connection;
  const endpoint = await valueIfKnown([host.connection.host, host.connection.port ?? 22]);
  return isDeepStrictEqual(endpoint, [run.connection.host, run.connection.port ?? 22]);
}

async function isAliasedTo(
  twin: ScriptRun,
  { resourceName: name }: Step,
  { aliases, parent }: pulumi.ResourceOptions,
): Promise<boolean> {
  const { type } = twin;
  const own = await recordedUnderAlias(type, aliases, { name, type, parent });
  if (own?.urn === twin.urn) return true;
  const suffix = suffixOf(name, parent);
  if (!parent || suffix === undefined) return false;
  const [, ...formerParents] = await possibleUrns(parent);
  return (await storedChild(formerParents, type, suffix))?.urn === twin.urn;
}

/** Returns what a child's name adds to the name of its parent. */
function suffixOf(name: string, parent: pulumi.Resource | undefined): string | undefined {
  const parentName = parent && pulumi.resourceName(parent);
  return parentName && name.startsWith(parentName) ? name.slice(parentName.length) : undefined;
}

async function adviceFor(twin: ScriptRun, step: Step, parent?: pulumi.Resource): Promise<string> {
  const advice = (name: string, alias: string) =>
    `If you renamed or moved the resource, give ${name} the option aliases: [${alias}]`;
  const ownParent = (await valueIfKnown(parent?.urn)) ?? "";
  if (!typesIn(ownParent).at(-1)?.startsWith("dockernet:"))
    return advice(step.name, JSON.stringify(twin.urn));

  const suffix = suffixOf(step.resourceName, parent);
  if (suffix === undefined || !twin.urn.endsWith(suffix))
    return `Undo the rename, or remove ${nameOf(twin)} in one update and add ${step.resourceName} in the next`;
  const formerParent = parentUrn(twin.urn).slice(0, -suffix.length || undefined);
  const hasMoved = !isDeepStrictEqual(typesIn(formerParent), typesIn(ownParent));
  const byName = `{ name: ${JSON.stringify(nameIn(formerParent))} }`;
  return advice(nameIn(ownParent), hasMoved ? JSON.stringify(formerParent) : byName);
}
