import * as pulumi from "@pulumi/pulumi";
import { probesOn } from "../../../internal/pulumi/probing.ts";
import { connection, valueIfKnown, watchFailures } from "../../../internal/pulumi/sdk.ts";
import { recordedState } from "../../../internal/state/fromSdk.ts";
import { type Issue, presentSerialOf } from "../../../internal/state/records/vm.ts";
import { cached } from "../../../internal/util/objects.ts";
import { hasTrustedId, type SshHost } from "../../machines/host.ts";
import { machineOf } from "../../machines/recorded.ts";
import { expectedTraces } from "../../machines/traces.ts";
import { awaitBoot, type Boot } from "../boot.ts";
import { commandLoginOf, sessionOf } from "../commandLogin.ts";
import { askVm } from "./askVm.ts";
import { isUsed, recordOf } from "./record.ts";
import { type Answer, presentIssue } from "./rules.ts";
import { declareSerialStep } from "./serialStep.ts";
import { keepRecordedToken, planToken, provideToken, type TokenStep } from "./tokenStep.ts";

// The one place that answers "is this the same machine?" for a VM of the program. A cloud may give
// a VM's id to the VM's successor, so scripts, engines and records store a serial instead.

/** What this run knows about a VM, or about the storage of a VM's engine. */
export interface Identity {
  /** Undefined if a preview creates or replaces the resource, and if `isSkipped`. */
  readonly serial: string | undefined;
  /** True if Pulumi has not told the id, because the resource has failed or is not targeted. */
  readonly isSkipped: boolean;
  /** True if the resource is certainly not the machine or disk of earlier updates. */
  readonly isNew: boolean;
  /** The token on the machine: empty without a token, and undefined if a preview cannot know. */
  readonly token: string | undefined;
  /** True if Pulumi may have created the machine just now, so that sshd may not listen yet. */
  readonly mayBeBooting?: boolean;
  /** Set if this update has waited for the machine to boot. */
  readonly boot?: Boot | undefined;
}

/** True if the machine or disk that had `serial` is replaced. False if Pulumi skips the resource. */
export const hasReplaced = (now: Identity, serial: string): boolean =>
  !now.isSkipped && now.serial !== serial;

const identities = new WeakMap<pulumi.CustomResource, Promise<Identity>>();

/**
 * Identifies the host's VM, and waits until a new VM has booted. The first call for a VM declares
 * the VM's steps, with the login of that call's host. Resolves to undefined for a host without a VM.
 */
export async function identifyVm(host: SshHost): Promise<Identity | undefined> {
  const { resource: vm } = host;
  return vm && cached(identities, vm, () => findVm(host, vm));
}

/** A program cannot know where a disk is mounted, so only Pulumi's steps identify a disk. */
export function identifyStorage(storage: pulumi.CustomResource): Promise<Identity> {
  return cached(identities, storage, async () => {
    const { id, isSkipped } = await idOf(storage);
    const issued = isKnownById(storage)
      ? undefined
      : await declareSerialStep(storage, id, await recordOf(storage, id));
    const isNew = id === undefined && !isSkipped;
    return { serial: issued?.serial ?? id, isSkipped, isNew, token: "" };
  });
}

/** Pulumi's mocks have no state that a step could record a serial in. */
const isKnownById = (resource: pulumi.CustomResource): boolean =>
  hasTrustedId(resource) || !connection();

async function idOf(resource: pulumi.CustomResource) {
  const failures = watchFailures();
  // The state must be read before this update records the resource.
  await recordedState();
  const id = (await valueIfKnown(resource.id)) || undefined;
  const isPlanned = pulumi.runtime.isDryRun() && !failures.hasAny;
  return { id, isSkipped: id === undefined && !isPlanned };
}

const serialSteps = new WeakMap<pulumi.CustomResource, ReturnType<typeof declareStep>>();

async function declareStep(vm: pulumi.CustomResource) {
  const { id } = await idOf(vm);
  const record = await recordOf(vm, id);
  return { record, issued: await declareSerialStep(vm, id, record) };
}

const serialStepOf = (vm: pulumi.CustomResource) => cached(serialSteps, vm, () => declareStep(vm));

/**
 * Returns a VM's serial as far as Pulumi's steps can tell, or undefined if the VM does not exist.
 * Needs no login, and so waits for no resource but the VM.
 */
export async function serialWithoutLogin(vm: pulumi.CustomResource): Promise<string | undefined> {
  const { issued } = await serialStepOf(vm);
  return issued && presentSerialOf(issued, await recordedState());
}

async function findVm(host: SshHost, vm: pulumi.CustomResource): Promise<Identity> {
  const { id, isSkipped } = await idOf(vm);
  const absent = { serial: undefined, isSkipped, isNew: !isSkipped, token: undefined };
  if (isKnownById(vm)) return id === undefined ? absent : knownById(host, id);

  const { record, issued } = await serialStepOf(vm);
  const step = { host, vm, record };
  if (issued) return examine(step, issued);
  if (!isSkipped && (await previewExpectsToken(host))) planToken(step);
  else keepRecordedToken(step);
  return absent;
}

async function knownById(host: SshHost, id: string): Promise<Identity> {
  const mayBeBooting = !(await isUsed(id));
  const boot = mayBeBooting ? await awaitBoot(host, id) : undefined;
  return { serial: id, isSkipped: false, isNew: false, token: "", mayBeBooting, boot };
}

async function examine(step: TokenStep, issued: Issue): Promise<Identity> {
  const { host, record } = step;
  const { left, isInState, isAdopted } = record;
  const hadObjects = !left && (await hasRecordedObjects(issued.serial));
  const expected = presentIssue({ issued, left, hadObjects, answer: undefined });
  // A VM that the stack has used before gets no time to boot, which would delay the error.
  const mayBeBooting = !isInState || isAdopted || !(await isUsed(expected.serial));
  // The first update after an upgrade may have replaced the VM, while a drift probe has a session
  // to the predecessor under the same serial.
  const sessionKey = isAdopted && !pulumi.runtime.isDryRun() ? issued.token : expected.serial;
  const boot = mayBeBooting ? await awaitBoot(host, sessionKey) : undefined;
  // Some providers tell a preview the id of a planned VM, whose predecessor would still answer.
  const isPlanned = pulumi.runtime.isDryRun() && (record.issued ?? issued).token !== issued.token;
  const answer = isPlanned ? undefined : await ask(step, sessionKey);
  const present = presentIssue({ issued, left, hadObjects, answer });

  // A login may lack root, or be limited to the Docker provider's command.
  const canTakeToken = answer?.canTakeToken ?? (mayBeBooting && (await previewExpectsToken(host)));
  const token = await provideToken(step, { present, issued, canTakeToken });
  const hasAdoptedSerial = present.serial === present.id;
  const isNew = !hasAdoptedSerial && !(await isUsed(present.serial));
  return { serial: present.serial, isSkipped: false, isNew, token, mayBeBooting, boot };
}

async function ask({ host, record }: TokenStep, sessionKey: string): Promise<Answer | undefined> {
  const isOff = pulumi.runtime.isDryRun() && !probesOn();
  if (host.gone || isOff || !(record.left || (await isRoot(host)))) return undefined;
  const session = sessionOf(await commandLoginOf(host, sessionKey));
  return session && askVm(host, session, record.left?.token);
}

const previewExpectsToken = async (host: SshHost): Promise<boolean> =>
  pulumi.runtime.isDryRun() && !host.gone && (await isRoot(host));

const isRoot = async ({ sudo, connection }: SshHost): Promise<boolean> =>
  sudo === true || (await valueIfKnown(connection.user ?? "root")) === "root";

async function hasRecordedObjects(serial: string): Promise<boolean> {
  const state = await recordedState();
  const machine = state.map(machineOf).find((each) => each?.vmSerial === serial);
  return machine !== undefined && expectedTraces(machine, state).length > 0;
}
