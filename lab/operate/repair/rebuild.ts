import type { StoredResource } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { machineNames } from "../../hosts/machines.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { deleteFromState, pulumi, replace } from "../state/pulumi.ts";
import { readExport, urnsOf } from "../state/stackExport.ts";
import { removeUnknown } from "./leftovers.ts";
import { forgetMachines } from "./machines.ts";
import { backUpBeforeRepair } from "./members.ts";
import { ownedBy } from "./owned.ts";

/**
 * Match the resources that are kept when a lab is recreated: images, which nobody changes by hand,
 * and resources that hold data, such as volumes, practice nodes and clusters. Replacing a port guard
 * would open the ports for a moment.
 */
const KEPT_TYPES = /^(pulumi:|docker:index\/(remoteImage|volume))/;
const KEPT_PARTS = /(PracticeNodes|DockerEngine|HostImage|EtcdCluster|SwarmCluster|PortGuard)\$/;
/**
 * Matches the URNs of two components that all labs share: the record of which Docker engine is
 * used, and the reservation of names, subnets and ports.
 */
const RECORDS = /(AddressReservation|EngineIdentity)\$/;

/**
 * True if a resource is replaced when its lab is recreated. The remote command of an ImageCopy,
 * which copies an image to a host, is excluded: Pulumi would run the new command first, and
 * deleting the old command would then remove the freshly copied image from the host.
 */
export const isRecreatedWithLab = ({ urn, type, custom }: StoredResource): boolean =>
  custom === true &&
  !KEPT_TYPES.test(type) &&
  !KEPT_PARTS.test(urn) &&
  !RECORDS.test(urn) &&
  !urn.includes("ImageCopy$command:remote:");

/**
 * How much of a lab to recreate: only the containers with their network connections, or every
 * resource that holds no data.
 */
export type RebuildScope = "containers" | "everything";

/**
 * Recreates the given labs in one `pulumi up`, but keeps the resources that hold data. Returns
 * Pulumi's exit code.
 */
export async function rebuild(
  environment: string,
  labs: readonly string[],
  extent: RebuildScope,
): Promise<number> {
  const { resources } = await readExport(environment);
  const all = ownedBy(labs, resources).filter(isRecreatedWithLab);
  const containers = all.filter(({ type }) => type === "docker:index/container:Container");
  return replace(environment, urnsOf(extent === "containers" ? containers : all));
}

/** True if the environment's Pulumi state has practice nodes, as containers or virtual machines. */
export const hasNodes = async (environment: string): Promise<boolean> =>
  (await readExport(environment)).resources.some(({ urn }) =>
    /PracticeNodes\$dockernet:index:Practice/.test(urn),
  );

/**
 * Backs up the environment's etcd cluster, if there is one, then recreates the practice nodes with
 * empty disks. If the backup fails, throws before anything is removed.
 */
export async function renewNodes(environment: string, outputs: Outputs): Promise<void> {
  if (outputs.topology.nodes.some(({ kind }) => kind === "member")) {
    await backUpBeforeRepair(environment, outputs).catch((error: Error) => {
      throw new LabError(
        `${error.message}\nnothing was removed; if no data is needed: ` +
          "npx pulumi destroy, then npm start",
      );
    });
  }
  const machines = new Set(machineNames(outputs.topology).keys());
  await (machines.size > 0 ? forgetMachines(environment, machines) : removeNodes(environment));
  await pulumi(environment, ["up"]);
}

/**
 * Removes the practice nodes and their volumes, and deletes every resource on the nodes directly
 * from the Pulumi state. A normal delete would need each node's engine, which may not respond.
 */
async function removeNodes(environment: string): Promise<void> {
  const { resources } = await readExport(environment);
  const nodes = resources.filter(({ urn }) => urn.includes("PracticeNode$docker:"));
  const names = new Set(nodes.map(({ outputs }) => outputs?.name));
  await deleteFromState(environment, urnsOf(nodes));
  await removeUnknown(environment, ({ name, host }) => host === undefined && names.has(name));
}
