import * as pulumi from "@pulumi/pulumi";
import { recordedMachineOfEngine } from "../host-access/identity.ts";
import { hasReplaced, type Identity } from "../host-access/serials/identify.ts";
import {
  REMOTE_ENGINE,
  type RecordedEngine,
  serialOfEngine,
} from "../host-access/serials/record.ts";
import { recordedAs, recordedOfType, recordedState } from "../lib/pulumi/recorded.ts";
import { unknown, valueIfKnown } from "../lib/pulumi/sdk.ts";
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
  const formerSerial = recorded && serialOfEngine(recorded);
  const isSecret = await pulumi.isSecret(pulumi.output(onVm.plainTrigger));
  const asRecorded = (value: string | undefined) =>
    isSecret ? pulumi.secret(value as string) : pulumi.output(value as string);

  let trigger = pulumi.output(vm.serial ?? (unknown as string));
  if (formerSerial === undefined && vm.serial !== undefined)
    trigger = asRecorded((await firstTrigger(onVm, recorded?.vmTrigger)) ?? vm.serial);
  if (formerSerial !== undefined && !hasReplaced(vm, formerSerial) && recorded?.vmTrigger)
    trigger = asRecorded(recorded.vmTrigger);

  // A recorded serial counts as proof that the machine has booted.
  const isReached = !vm.isSkipped && vm.boot?.hasAnswered !== false;
  const outputs = isReached
    ? { vmSerial: vm.serial, vmTrigger: trigger }
    : { vmSerial: formerSerial, vmTrigger: asRecorded(recorded?.vmTrigger) };
  return { trigger, outputs };
}

/** A renamed engine is found by its VM. */
async function recordedEngine({ name, parent }: EngineOnVm, { serial }: Identity) {
  const all = await recordedOfType<RecordedEngine>(REMOTE_ENGINE);
  return (
    (await recordedAs<RecordedEngine>(REMOTE_ENGINE, name, parent)) ??
    all.find((each) => serial !== undefined && serialOfEngine(each) === serial)
  );
}

/**
 * A host that gets its `resource` keeps its trigger, even if `resource` takes the place of
 * `identity`. In a state of 1.4.0, only the host's scripts have recorded that identity.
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
