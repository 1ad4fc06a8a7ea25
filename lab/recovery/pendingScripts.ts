import { randomBytes } from "node:crypto";
import {
  isSameMachine,
  type Machine,
  machineOf,
  runRecordedVerb,
  unrecordedOutputOf,
} from "../../components/host/index.ts";
import {
  asSecret,
  errorTail,
  type Finding,
  hasSecret,
  inPlain,
  markedForRerun,
  nameIn,
  type PendingOperation,
  ReceiptRecord,
  type StoredResource,
} from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { programFolder } from "./project.ts";
import { keepingEdges, referenceTo } from "./state.ts";
import { stepFor } from "./step.ts";

// A script goes on when its run is interrupted. This file makes the state agree with the hosts.

export interface PendingScripts {
  /** The creations that the state can take in, if they have finished. */
  readonly toRecord: readonly StoredResource[];
  /** The creations whose component or provider a later update or a destroy has deleted. */
  readonly toRemove: readonly StoredResource[];
  /** The scripts whose update or deletion may have happened. */
  readonly toRerun: readonly StoredResource[];
}

export function sortPendingScripts(
  operations: readonly PendingOperation[],
  resources: readonly StoredResource[],
  lost: readonly Machine[],
): PendingScripts {
  const scripts = (...types: readonly string[]): StoredResource[] =>
    operations
      .filter(({ type, resource }) => types.includes(type) && receiptOf(resource))
      .map(({ resource }) => resource);
  const creations = scripts("creating").filter((each) => mayBeUnrecorded(each, resources, lost));
  const hasPlace = ({ parent, provider }: StoredResource): boolean =>
    resources.some(({ urn }) => urn === parent) &&
    resources.some((each) => referenceTo(each) === provider);
  const isKnown = (script: StoredResource): boolean =>
    resources.some((each) => isSameObject(each, script));
  return {
    toRecord: creations.filter(hasPlace),
    toRemove: creations.filter((each) => !hasPlace(each) && !isKnown(each)),
    toRerun: scripts("updating", "deleting"),
  };
}

/** Pulumi keeps a pending creation even after a later update has created the resource. */
function mayBeUnrecorded(
  script: StoredResource,
  resources: readonly StoredResource[],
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
function isSameObject(recorded: StoredResource, script: StoredResource): boolean {
  if (recorded.type !== script.type || recorded.pendingReplacement) return false;
  if (receiptOf(recorded)?.object !== receiptOf(script)?.object) return false;
  const here = machineOf(inPlain(recorded));
  const there = machineOf(inPlain(script));
  return !here || !there || (isSameMachine(here, there) && here.vmSerial === there.vmSerial);
}

const receiptOf = (script: StoredResource) => ReceiptRecord.read(inPlain(script));

const isSameRun = (recorded: StoredResource, script: StoredResource): boolean =>
  isSameObject(recorded, script) && receiptOf(recorded)?.run === receiptOf(script)?.run;

const namesOf = (scripts: readonly StoredResource[]): string =>
  scripts.map(({ urn }) => nameIn(urn)).join(", ");

/** Says what {@link withPendingScripts} does besides dropping the pending operations. */
export function describeRecording({ toRecord, toRerun }: PendingScripts): string[] {
  const parts: string[] = [];
  if (toRecord.length > 0)
    parts.push(`waits for ${namesOf(toRecord)}, and records what has finished on a host`);
  if (toRerun.length > 0) parts.push(`lets the next up run or delete ${namesOf(toRerun)} again`);
  return parts;
}

export const scriptRemovalSteps = ({ toRemove }: PendingScripts, project: string): Finding[] =>
  stepFor(toRemove, {
    id: "unrecorded-script",
    what: `an interrupted run may have created ${namesOf(toRemove)}, which the stack has since given up`,
    caution: "an object's data goes with the object, as in a destroy",
    fix: "runs down of each such script that has finished on its host",
    repair: async () => {
      for (const script of toRemove) {
        if ((await outputOnHost(script, project)) === undefined) continue;
        await runRecordedVerb(inPlain(script), "down", programFolder(project));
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
  script: StoredResource,
  project: string,
  onFailure: OnFailure = refuseUnasked,
): Promise<string | undefined> {
  const name = nameIn(script.urn);
  const stdout = await unrecordedOutputOf(inPlain(script), programFolder(project)).catch(
    (error: Error) => error,
  );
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
  resources: readonly StoredResource[],
  project: string,
  onFailure?: OnFailure,
): Promise<StoredResource[]> {
  let all = withRerunMarks(resources, toRerun);
  for (const script of toRecord) {
    // Several interrupted runs may have left the same creation pending.
    if (all.some((each) => isSameRun(each, script))) continue;
    const stdout = await outputOnHost(script, project, onFailure);
    if (stdout !== undefined) all = withCreated(all, script, stdout);
  }
  return all;
}

export function withRerunMarks(
  resources: readonly StoredResource[],
  scripts: readonly StoredResource[],
): StoredResource[] {
  return resources.map((each) =>
    scripts.some(({ urn }) => urn === each.urn) ? markedForRerun(each) : each,
  );
}

/** Adds a script that has printed `stdout`. The script's predecessor is left for Pulumi to delete. */
export function withCreated(
  resources: readonly StoredResource[],
  script: StoredResource,
  stdout: string,
): StoredResource[] {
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
