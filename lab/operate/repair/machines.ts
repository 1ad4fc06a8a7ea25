import {
  type Finding,
  isStepOf,
  nameOf,
  type StoredResource,
} from "../../../components/internal/index.ts";
import { type HostMachine, machineNames } from "../../hosts/machines.ts";
import { stepFor, stepRepairedByUpdate } from "../../recovery/step.ts";
import { machineTitle } from "../../verify/findings/machine.ts";
import { readOutputs } from "../state/outputs.ts";
import { deleteFromState } from "../state/pulumi.ts";
import { readExport } from "../state/stackExport.ts";
import { removeUnknown } from "./leftovers.ts";

/** True if a virtual machine is damaged or gone, so it must be recreated with an empty disk. */
const isLost = ({ state }: HostMachine): boolean => state === "damaged" || state === "gone";

/**
 * Returns the URN of the resource that creates a host's virtual machine. Every resource on the host
 * depends on that resource.
 */
export const machineOf = (host: string, resources: readonly StoredResource[]): string | undefined =>
  resources.find((each) => isStepOf("PracticeVm", each) && nameOf(each) === host)?.urn;

/** Returns the repair steps for virtual machines that are stopped, damaged or gone. */
export function machineSteps(environment: string, machines: readonly HostMachine[]): Finding[] {
  const lost = machines.filter(isLost);
  const stopped = machines.filter((each) => !isLost(each)).map(machineTitle);
  const renewal = stepFor(lost, {
    id: "machine-lost",
    what: lost.map(machineTitle).join("; "),
    fix:
      "removes these machines and their resources from the state, then " +
      "npx pulumi up creates them with empty disks",
    repair: () => forgetMachines(environment, new Set(lost.map(({ host }) => host))),
  });
  return [...stepRepairedByUpdate("machine-stopped", "virtual machines", stopped), ...renewal];
}

/**
 * Removes virtual machines, and deletes their resources directly from the Pulumi state. A normal
 * delete would fail, because Pulumi would have to contact the engine on a machine that is off.
 */
export async function forgetMachines(
  environment: string,
  hosts: ReadonlySet<string>,
): Promise<void> {
  const { topology } = await readOutputs(environment);
  const names = new Set(
    [...machineNames(topology)].filter(([host]) => hosts.has(host)).map(([, name]) => name),
  );
  const { resources } = await readExport(environment);
  await deleteFromState(
    environment,
    [...hosts].flatMap((host) => machineOf(host, resources) ?? []),
  );
  await removeUnknown(
    environment,
    ({ kind, name }) => kind === "virtual machine" && names.has(name),
  );
}
