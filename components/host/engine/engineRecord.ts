import * as pulumi from "@pulumi/pulumi";
import { unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedState, storedAs } from "../../internal/state/fromSdk.ts";
import {
  REMOTE_ENGINE,
  type RemoteEngineRecord,
  remoteEngineRecordOf,
  remoteEngineRecordsIn,
} from "../../internal/state/records/vm.ts";
import { recordedMachineOfEngine } from "../access/identity.ts";
import { hasReplaced, type Identity } from "../access/serials/identify.ts";
import type { SshHost } from "../machines/host.ts";
import { machineOf, resourcesOn } from "../machines/recorded.ts";

/** A `RemoteEngine` on a VM that the program creates. */
interface EngineOnVm {
  readonly name: string;
  readonly engine: pulumi.Resource;
  readonly parent: pulumi.Resource | undefined;
  readonly host: SshHost;
  /** The trigger that the engine's objects would have on a host without `resource`. */
  readonly plainTrigger: pulumi.Input<string>;
}

interface EngineRecord {
  /** The replacement trigger of the engine's objects, which changes exactly with the machine. */
  readonly trigger: pulumi.Output<string>;
  readonly outputs: pulumi.Inputs;
}

export async function engineRecordOf(onVm: EngineOnVm, vm: Identity): Promise<EngineRecord> {
  const recorded = await recordedEngine(onVm, vm);
  const isSecret = await pulumi.isSecret(pulumi.output(onVm.plainTrigger));
  const guarded = <T>(value: T) => (isSecret ? pulumi.secret(value) : pulumi.output(value));
  const kept = await keptTrigger(onVm, vm, recorded);
  const trigger =
    kept === undefined ? pulumi.output(vm.serial ?? (unknown as string)) : guarded(kept);

  // A recorded serial counts as proof that the machine has booted.
  const isReached = !vm.isSkipped && vm.boot?.hasAnswered !== false;
  const outputs = isReached
    ? { vmSerial: vm.serial, vmTrigger: trigger }
    : { vmSerial: recorded.vmSerial, vmTrigger: guarded(recorded.vmTrigger) };
  return { trigger, outputs };
}

/** Returns undefined for a new machine, whose serial then becomes the trigger. */
async function keptTrigger(
  onVm: EngineOnVm,
  vm: Identity,
  recorded: RemoteEngineRecord,
): Promise<string | undefined> {
  const formerSerial = recorded.vmSerial;
  if (formerSerial !== undefined)
    return hasReplaced(vm, formerSerial) ? undefined : recorded.vmTrigger;
  return vm.serial === undefined ? undefined : firstTrigger(onVm, recorded.vmTrigger);
}

/** A renamed engine is found by its VM. */
async function recordedEngine(
  { name, parent }: EngineOnVm,
  { serial }: Identity,
): Promise<RemoteEngineRecord> {
  const named = await storedAs(REMOTE_ENGINE, name, parent);
  if (named) return remoteEngineRecordOf(named);
  const records = remoteEngineRecordsIn(await recordedState());
  return records.find(({ vmSerial }) => serial !== undefined && vmSerial === serial) ?? {};
}

/**
 * A host that gets its `resource` keeps its trigger, even if `resource` takes the place of
 * `identity`. If the engine has recorded no trigger, the host's scripts have that identity.
 */
async function firstTrigger(
  { name, engine, host, plainTrigger }: EngineOnVm,
  recordedTrigger: string | undefined,
): Promise<string | undefined> {
  const machine = await recordedMachineOfEngine(name, engine);
  const address = await valueIfKnown(host.connection.host);
  const declared = await valueIfKnown(plainTrigger);
  if (!machine || machine.address !== address) return declared;
  if (recordedTrigger !== undefined || declared !== address) return recordedTrigger ?? declared;
  const identities = resourcesOn(machine, await recordedState()).map(
    (each) => machineOf(each)?.identity,
  );
  return identities.find(Boolean) ?? declared;
}
