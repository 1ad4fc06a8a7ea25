import { ComposeError } from "../read/command.ts";
import { volumeNamesOf } from "./stores.ts";
import type { ComposePlan, Holding, Site, StoreId, SwarmAccess } from "./types.ts";

// Each update stores the essentials of its plan in the Pulumi state, for the next update to compare
// with. The record is written first, so after a failed update the engine may lag behind.

/** Readers ignore unknown keys, because a later release may add keys. */
export interface ProjectRecord {
  readonly projectName: string;
  /** The `PROJECT/STACK` of the update. Undefined in a record of 1.4.0 or older. */
  readonly owner?: string;
  readonly services: Readonly<Record<string, RecordedService>>;
  /** Undefined in a record of 1.1.0. */
  readonly sites?: readonly RecordedSite[];
  /** Undefined in a record of 1.1.0. */
  readonly pinnedPaths?: ComposePlan["pinnedPaths"];
  readonly swarm?: SwarmAccess | undefined;
  /** Keyed by the name of a host that the program creates; by "" for a project without `hosts`. */
  readonly vms?: Readonly<Record<string, RecordedVm>> | undefined;
}

/** The serials of the VM or the disks with a host's volumes and folders. Empty before these exist. */
export type DataHolders = Readonly<Record<StoreId["kind"], string>>;

export interface RecordedVm extends DataHolders {
  /**
   * The containers whose data was lost with the VM's predecessor, as `RESOURCE ID`. The update that
   * accepts a loss may fail before it has replaced these containers.
   */
  readonly lostContainers?: readonly string[] | undefined;
}

export interface RecordedService extends Pick<Site, "host" | "machine"> {
  /** The named volumes that the service mounts. */
  readonly volumes: readonly string[];
  /** The container paths of the service's writable bind mounts. */
  readonly writablePaths: readonly string[];
}

interface RecordedSite extends Pick<Site, "machine"> {
  readonly holdings: readonly Holding[];
}

/** A record of any release, with what an old release has left out filled in from its containers. */
export interface FormerProject extends Omit<ProjectRecord, "owner" | "services" | "sites"> {
  /**
   * The owner of the last update. If the record has none, the creators of the containers: a label is
   * only set at creation, so the containers may have several.
   */
  readonly owners: readonly string[];
  readonly services: Readonly<
    Record<string, RecordedService & { readonly folders: readonly string[] }>
  >;
  readonly sites: readonly RecordedSite[];
  /** True for a record of 1.1.0, whose script for copies may delete data (compat/cleanUp.ts). */
  readonly hasUnsafeCleanUp: boolean;
}

/** What the state has about the containers of a project. */
interface Containers {
  readonly creators: readonly string[];
  /** Returns the bind mounts of a service's first replica. */
  bindsOf(
    service: string,
  ): readonly { readonly hostPath?: string; readonly containerPath?: string }[];
}

export function formerProjectOf(
  { owner, sites, ...record }: ProjectRecord,
  { creators, bindsOf }: Containers,
): FormerProject {
  const foldersOf = (name: string, { writablePaths }: RecordedService): string[] => {
    if (sites) {
      const holdings = sites.flatMap((site) => site.holdings);
      return holdings
        .filter(({ kind, holder }) => kind === "folder" && holder === name)
        .map(({ value }) => value);
    }
    const writable = bindsOf(name).filter(({ containerPath = "" }) =>
      writablePaths.includes(containerPath),
    );
    return writable.flatMap(({ hostPath }) => hostPath || []);
  };
  const services = Object.entries(record.services).map(([name, service]) => [
    name,
    { ...service, folders: foldersOf(name, service) },
  ]);
  return {
    ...record,
    owners: owner === undefined ? creators : [owner],
    services: Object.fromEntries(services),
    sites: sites ?? [],
    hasUnsafeCleanUp: sites === undefined,
  };
}

/** Returns the lines about kept data for a record of 1.1.0, which has only the volumes. */
export const keptVolumesOf = ({ services }: Pick<ProjectRecord, "services">): string[] =>
  Object.values(services).flatMap(({ volumes }) =>
    volumes.map((name) => `kept: the volume ${name}`),
  );

export function recordOf({
  project: { model },
  services,
  sites,
  pinnedPaths,
}: ComposePlan): ProjectRecord {
  const recorded = services.map((service): [string, RecordedService] => [
    service.name,
    {
      host: service.site.host,
      machine: service.site.machine,
      volumes: volumeNamesOf(service),
      writablePaths: service.stores
        .filter(({ kind, readOnly }) => kind === "folder" && !readOnly)
        .map(({ target }) => target),
    },
  ]);
  return {
    projectName: model.name,
    services: Object.fromEntries(recorded),
    sites: sites.map(({ machine, holdings }) => ({
      machine,
      // Whether a folder is external can differ between clones, and must not show as a change.
      holdings: holdings.map(({ isExternal: _, ...holding }) => holding),
    })),
    pinnedPaths,
  };
}

export function parseRecord(text: unknown): ProjectRecord {
  try {
    const record: ProjectRecord = JSON.parse(text as string);
    if (isWellFormed(record)) return record;
  } catch {
    // Invalid JSON and a missing key get the same error as any other damage.
  }
  throw new ComposeError(
    "the state's record of the Compose project cannot be read, so nothing was changed. " +
      "If a newer dockernet wrote the state, " +
      "upgrade dockernet. If the state was edited, import the original with pulumi stack import",
  );
}

function isWellFormed({
  projectName,
  owner = "",
  services,
  sites = [],
  pinnedPaths = {},
}: ProjectRecord): boolean {
  const ofServices = Object.values(services).flatMap(({ volumes, writablePaths }) => [
    ...volumes,
    ...writablePaths,
  ]);
  const ofSites = sites.flatMap(({ holdings }) => holdings.map(({ value }) => value));
  return [projectName, owner, ...ofServices, ...ofSites, ...Object.values(pinnedPaths)].every(
    (text) => typeof text === "string",
  );
}
