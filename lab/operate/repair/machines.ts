import type { Finding } from "../../hosts/finding.ts";
import { type HostMachine, machineNames } from "../../hosts/machines.ts";
import { machineTitle } from "../../verify/findings/machine.ts";
import { readOutputs } from "../state/outputs.ts";
import { forget } from "../state/pulumi.ts";
import { type Resource, readExport } from "../state/stackExport.ts";
import { removeUnknown } from "./leftovers.ts";
import { byUpdate, stepFor } from "./step.ts";

/** Whether a machine can start only with an empty disk. */
const isLost = ({ state }: HostMachine): boolean => state === "damaged" || state === "gone";

/** The resource that is the machine of a host: everything on it depends on that. */
export const machineOf = (host: string, resources: readonly Resource[]): string | undefined =>
  resources.find(({ urn }) => urn.includes("PracticeVm$command:") && urn.endsWith(`::${host}`))
    ?.urn;

/** The steps for virtual machines that do not run. */
export function machineSteps(environment: string, machines: readonly HostMachine[]): Finding[] {
  const lost = machines.filter(isLost);
  const stopped = machines.filter((each) => !isLost(each)).map(machineTitle);
  const renewal = stepFor(lost, {
    id: "machine-lost",
    what: lost.map(machineTitle).join("; "),
    fix: "takes them and what was on them out of the state, then npx pulumi up creates them with empty disks",
    repair: () => forgetMachines(environment, new Set(lost.map(({ host }) => host))),
  });
  return [...byUpdate("machine-stopped", "virtual machines", stopped), ...renewal];
}

/**
 * Removes virtual machines, and takes what was on them out of the state: Pulumi would ask an engine
 * that is off to delete it.
 */
export async function forgetMachines(
  environment: string,
  hosts: ReadonlySet<string>,
): Promise<void> {
  const { topology } = await readOutputs(environment);
  const names = new Set(
    [...machineNames(topology)].flatMap(([host, name]) => (hosts.has(host) ? [name] : [])),
  );
  const { resources } = await readExport(environment);
  await forget(
    environment,
    [...hosts].flatMap((host) => machineOf(host, resources) ?? []),
  );
  await removeUnknown(
    environment,
    ({ kind, name }) => kind === "virtual machine" && names.has(name),
  );
}
