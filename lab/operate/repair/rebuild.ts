import { LabError } from "../../hosts/errors.ts";
import { machineNames } from "../../hosts/machines.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { saveBackup } from "../backup/backup.ts";
import { forget, pulumi, replace } from "../state/pulumi.ts";
import { type Resource, readExport, urnsOf } from "../state/stackExport.ts";
import { removeUnknown } from "./leftovers.ts";
import { forgetMachines } from "./machines.ts";
import { ownedBy } from "./owned.ts";

/**
 * What is never recreated with a lab: images, which are not changed by hand, and what holds data.
 */
const KEPT_TYPES = /^(pulumi:|docker:index\/(remoteImage|volume))/;
const KEPT_PARTS = /(PracticeNodes|DockerEngine|HostImage|EtcdCluster|SwarmCluster)\$/;
/** Records of the engine and of the addresses, which all labs share. */
const RECORDS = /(AddressReservation|EngineIdentity)\$/;

/**
 * Whether a resource is recreated with its lab. The script that keeps an image on a host is not:
 * when it is replaced it removes the image, which Pulumi has sent again before.
 */
export const isRemade = ({ urn, type, custom }: Resource): boolean =>
  custom === true &&
  !KEPT_TYPES.test(type) &&
  !KEPT_PARTS.test(urn) &&
  !RECORDS.test(urn) &&
  !urn.includes("ImageCopy$command:remote:");

/** The resources of labs to recreate. */
const remade = (labs: readonly string[], resources: readonly Resource[]): Resource[] =>
  ownedBy(labs, resources).filter(isRemade);

/** Containers, with which their connections are made anew; or everything that can be recreated. */
export type RebuildScope = "containers" | "everything";

/** Recreates resources of labs, except what holds data, in one update; returns its exit code. */
export async function rebuild(
  environment: string,
  labs: readonly string[],
  extent: RebuildScope,
): Promise<number> {
  const all = remade(labs, (await readExport(environment)).resources);
  const containers = all.filter(({ type }) => type === "docker:index/container:Container");
  return replace(environment, urnsOf(extent === "containers" ? containers : all));
}

/** Whether an environment has practice nodes. */
export const hasNodes = async (environment: string): Promise<boolean> =>
  (await readExport(environment)).resources.some(({ urn }) =>
    /PracticeNodes\$dockernet:index:Practice/.test(urn),
  );

/**
 * Recreates the practice nodes of an environment with empty disks, after a backup of its etcd.
 * Without that it removes nothing.
 */
export async function renewNodes(environment: string, outputs: Outputs): Promise<void> {
  if (outputs.topology.nodes.some(({ kind }) => kind === "member")) {
    await saveBackup(environment, outputs, (line) => console.log(`backup: ${line}`)).catch(
      (error: Error) => {
        throw new LabError(
          `${error.message}\nnothing was removed; if no data is needed: npx pulumi destroy, then npm start`,
        );
      },
    );
  }
  const machines = new Set(machineNames(outputs.topology).keys());
  await (machines.size > 0 ? forgetMachines(environment, machines) : removeNodes(environment));
  await pulumi(environment, ["up"]);
}

/**
 * Removes nodes and their volumes, and deletes everything on them from the state. Pulumi would ask
 * the engine on a node to delete its containers, and that engine may not answer.
 */
async function removeNodes(environment: string): Promise<void> {
  const { resources } = await readExport(environment);
  const nodes = resources.filter(({ urn }) => urn.includes("PracticeNode$docker:"));
  const names = new Set(nodes.map(({ outputs }) => outputs?.name));
  await forget(environment, urnsOf(nodes));
  await removeUnknown(environment, ({ name, host }) => host === undefined && names.has(name));
}
