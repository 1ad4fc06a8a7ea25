import { randomBytes } from "node:crypto";
import {
  isSameMachine,
  type Machine,
  machineOf,
  variablesOf,
} from "../../components/host/machines/recorded.ts";
import {
  keepsReceipt,
  runRecordedVerb,
  unrecordedOutputOf,
} from "../../components/host/script/receipt.ts";
import type { Finding } from "../../components/internal/util/finding.ts";
import { errorTail } from "../../components/internal/util/run.ts";
import { nameIn } from "../../components/internal/util/urn.ts";
import { LabError } from "../hosts/errors.ts";
import { asSecret, hasSecret, revealed } from "./secrets.ts";
import {
  inPlain,
  keepingEdges,
  type PendingOperation,
  referenceTo,
  type StateResource,
} from "./state.ts";
import { stepFor } from "./step.ts";

// A script goes on when its run is interrupted. This file makes the state agree with the hosts.

/** A comment that makes a recorded script differ from the program's, so that `up` runs the script. */
const RERUN_MARK = "# interrupted\n";

export interface PendingScripts {
  /** The creations that the state can take in, if they have finished. */
  readonly toRecord: readonly StateResource[];
  /** The creations whose component or provider a later update or a destroy has deleted. */
  readonly toRemove: readonly StateResource[];
  /** The scripts whose update or deletion may have happened. */
  readonly toRerun: readonly StateResource[];
}

export function sortPendingScripts(
  operations: readonly PendingOperation[],
  resources: readonly StateResource[],
  lost: readonly Machine[],
): PendingScripts {
  const scripts = (...types: readonly string[]): StateResource[] =>
    operations
      .filter(({ type, resource }) => types.includes(type) && keepsReceipt(inPlain(resource)))
      .map(({ resource }) => resource);
  const creations = scripts("creating").filter((each) => mayBeUnrecorded(each, resources, lost));
  const hasPlace = ({ parent, provider }: StateResource): boolean =>
    resources.some(({ urn }) => urn === parent) &&
    resources.some((each) => referenceTo(each) === provider);
  const isKnown = (script: StateResource): boolean =>
    resources.some((each) => isSameObject(each, script));
  return {
    toRecord: creations.filter(hasPlace),
    toRemove: creations.filter((each) => !hasPlace(each) && !isKnown(each)),
    toRerun: scripts("updating", "deleting"),
  };
}

/** Pulumi keeps a pending creation even after a later update has created the resource. */
function mayBeUnrecorded(
  script: StateResource,
  resources: readonly StateResource[],
  lost: readonly Machine[],
): boolean {
  const machine = machineOf(inPlain(script));
  if (machine && lost.some((each) => isSameMachine(each, machine))) return false;
  const hasEndedWithVm =
    script.deletedWith !== undefined &&
    machine?.vmId !== undefined &&
    !resources.some(({ id }) => id === machine.vmId);
  return !hasEndedWithVm && !resources.some((each) => isSameRun(each, script));
}

/** A resource with `pendingReplacement` has been deleted already. */
function isSameObject(recorded: StateResource, script: StateResource): boolean {
  if (recorded.type !== script.type || recorded.pendingReplacement) return false;
  const [one, other] = [inPlain(recorded), inPlain(script)];
  if (variablesOf(one).dockernet_object !== variablesOf(other).dockernet_object) return false;
  const [here, there] = [machineOf(one), machineOf(other)];
  return !here || !there || (isSameMachine(here, there) && here.vmSerial === there.vmSerial);
}

const runOf = (script: StateResource): string | undefined =>
  variablesOf(inPlain(script)).dockernet_run;

const isSameRun = (recorded: StateResource, script: StateResource): boolean =>
  isSameObject(recorded, script) && runOf(recorded) === runOf(script);

const namesOf = (scripts: readonly StateResource[]): string =>
  scripts.map(({ urn }) => nameIn(urn)).join(", ");

/** Says what {@link withPendingScripts} does besides dropping the pending operations. */
export function describeRecording({ toRecord, toRerun }: PendingScripts): string[] {
  const parts: string[] = [];
  if (toRecord.length > 0)
    parts.push(`waits for ${namesOf(toRecord)}, and records what has finished on a host`);
  if (toRerun.length > 0) parts.push(`lets the next up run or delete ${namesOf(toRerun)} again`);
  return parts;
}

export const scriptRemovalSteps = ({ toRemove }: PendingScripts): Finding[] =>
  stepFor(toRemove, {
    id: "unrecorded-script",
    what: `an interrupted run may have created ${namesOf(toRemove)}, which the stack has since given up`,
    caution: "an object's data goes with the object, as in a destroy",
    fix: "runs down of each such script that has finished on its host",
    repair: async () => {
      for (const script of toRemove) {
        if ((await outputOnHost(script)) === undefined) continue;
        await runRecordedVerb(inPlain(script), "down");
      }
    },
  });

type OnFailure = (name: string, reason: string) => void;

const refuseUnasked: OnFailure = (name, reason) => {
  throw new LabError(
    `cannot tell whether ${name} has finished on its host: ${reason}\n` +
      "Fix that, and run recover again. If the host is gone for good, give the creation up: " +
      "pulumi refresh --clear-pending-creates",
  );
};

async function outputOnHost(
  script: StateResource,
  onFailure: OnFailure = refuseUnasked,
): Promise<string | undefined> {
  const name = nameIn(script.urn);
  const stdout = await unrecordedOutputOf(inPlain(script)).catch((error: Error) => error);
  if (stdout instanceof Error) {
    onFailure(name, errorTail(stdout, 1));
    return undefined;
  }
  if (stdout === undefined)
    console.log(`${name}: the host has no receipt of a success. A boot erases receipts.`);
  return stdout;
}

/** Asks the hosts, and returns the resources as if Pulumi had seen the scripts end. */
export async function withPendingScripts(
  { toRecord, toRerun }: PendingScripts,
  resources: readonly StateResource[],
  onFailure?: OnFailure,
): Promise<StateResource[]> {
  let all = withRerunMarks(resources, toRerun);
  for (const script of toRecord) {
    // Several interrupted runs may have left the same creation pending.
    if (all.some((each) => isSameRun(each, script))) continue;
    const stdout = await outputOnHost(script, onFailure);
    if (stdout !== undefined) all = withCreated(all, script, stdout);
  }
  return all;
}

export function withRerunMarks(
  resources: readonly StateResource[],
  scripts: readonly StateResource[],
): StateResource[] {
  const marked = (values: StateResource["inputs"]): StateResource["inputs"] => {
    const stdin = `${String(revealed(values?.stdin)).trimEnd()}\n${RERUN_MARK}`;
    return { ...values, stdin: hasSecret(values?.stdin) ? asSecret(stdin) : stdin };
  };
  return resources.map((each) =>
    scripts.some(({ urn }) => urn === each.urn) && each.outputs?.stdin !== undefined
      ? { ...each, inputs: marked(each.inputs), outputs: marked(each.outputs) }
      : each,
  );
}

/** Adds a script that has printed `stdout`. The script's predecessor is left for Pulumi to delete. */
export function withCreated(
  resources: readonly StateResource[],
  script: StateResource,
  stdout: string,
): StateResource[] {
  const former = resources.find((each) => each.urn === script.urn && !each.delete);
  const place = resources.findIndex(({ urn }) => urn === script.urn);
  const before = place < 0 ? resources : resources.slice(0, place);
  const after = resources.slice(before.length).flatMap((each) => {
    if (each !== former) return each;
    return each.pendingReplacement || isSameObject(each, script) ? [] : { ...each, delete: true };
  });
  const isSecret = hasSecret(script.inputs) || script.additionalSecretOutputs?.includes("stdout");
  const created = {
    ...keepingEdges(script, (target) => before.some(({ urn }) => urn === target)),
    id: `${nameIn(script.urn)}${randomBytes(4).toString("hex")}`,
    outputs: { ...script.inputs, stdout: isSecret ? asSecret(stdout) : stdout, stderr: "" },
  };
  return [...before, created, ...after];
}
