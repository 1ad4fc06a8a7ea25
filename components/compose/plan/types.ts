import type { Life } from "../../container/watch/life.ts";
import type { Network, Service } from "../model/types.ts";
import type { Bind } from "../read/binds.ts";
import type { Project } from "../read/readProject.ts";

/** Everything that a Compose project wants on its engines, as plain data. */
export interface ComposePlan {
  readonly project: Project;
  readonly hostFolder: string | undefined;
  /** The host paths that sources such as `../data` keep from an earlier update, keyed by source. */
  readonly pinnedPaths: Readonly<Record<string, string>>;
  /** The services that have at least one replica. */
  readonly services: readonly PlannedService[];
  /** The networks that at least one of these services joins. */
  readonly networks: readonly PlannedNetwork[];
  readonly sites: readonly PlannedSite[];
}

/** Says where a Compose project keeps its mounted files on the engine's host. */
export interface ComposeHostPaths {
  /**
   * The project's folder on the engine's host, such as `/srv/shop`. A mount of `./data` then uses
   * `/srv/shop/data`, and the project's mounted files are copied into that folder. Set this
   * argument to keep the data of a project that Docker Compose has run there.
   * @default - on a remote host, a folder that dockernet manages; otherwise the folder of the first
   * Compose file
   */
  readonly hostFolder?: string;
  /**
   * Mounted paths that are the host's own, relative to the project's folder, such as `data`.
   * Nothing is copied into these paths, whatever the workstation has there.
   * @default - none
   */
  readonly hostData?: readonly string[];
}

/** The engine on which a service runs. */
export interface Site {
  /** The name of the engine's host. Set only for a project with `hosts`. */
  readonly host?: string | undefined;
  /**
   * An id of the engine's machine. Another machine may take over a host name, so this id is used to
   * detect that a service has moved.
   */
  readonly machine?: string | undefined;
  /**
   * How the files of the engine's host are reached: directly (`local`), through a login (`ssh`), or
   * not at all, because only the engine's API is available (`api`).
   */
  readonly access: "local" | "ssh" | "api";
  /** The address of ports that have no address in the file. Undefined if unknown or secret. */
  readonly publishAddress?: string | undefined;
}

/** The part of a Compose project that runs on one engine. */
export interface PlannedSite extends Site {
  readonly services: readonly PlannedService[];
  readonly networks: readonly PlannedNetwork[];
  readonly holdings: readonly Holding[];
  /** Undefined if no service of the site mounts copies of the project's files. */
  readonly copies: PlannedCopies | undefined;
}

export interface PlannedService {
  readonly name: string;
  readonly declared: Service;
  readonly site: Site;
  readonly life: Life;
  readonly containers: readonly PlannedContainer[];
  readonly ports: readonly PlannedPort[];
  /** The bind mounts, including the secrets and configs that are mounted as files. */
  readonly binds: readonly PlannedBind[];
  readonly stores: readonly Store[];
  /** A digest of the secrets and configs that are mounted straight from the workstation. */
  readonly secretsDigest: string | undefined;
}

export interface PlannedContainer {
  /** The container's name on the engine. */
  readonly name: string;
  /** The name of the container's Pulumi resource, without the component's name. */
  readonly resource: string;
}

export interface PlannedPort {
  /** The address in the Compose file, or undefined for the site's publish address. */
  readonly address: string | undefined;
  /** The port on the host, or 0 if the engine picks a free port. */
  readonly hostPort: number;
  readonly containerPort: number;
  readonly protocol: "tcp" | "udp";
}

export interface PlannedBind extends Bind {
  /** The source relative to the project's folder, or undefined if the source is outside. */
  readonly projectPath: string | undefined;
  /**
   * The source on the engine's host. A relative path starts at the folder that dockernet manages,
   * which depends on the login and is known only to the host.
   */
  readonly hostPath: string;
  /** True if the container mounts a copy of `projectPath`. */
  readonly isCopied: boolean;
  /** True if `hostPath` is one of the plan's `pinnedPaths`. */
  readonly isPinned: boolean;
}

/** The identity of a named volume or a mounted path. */
export interface StoreId {
  readonly kind: "volume" | "folder";
  /** A volume's name on the engine, or a folder's `hostPath`. */
  readonly value: string;
}

/** A service's mount of a named volume, or of a path that may hold data. */
export interface Store extends StoreId {
  /** What the Compose file has: a volume's key, or a path such as `data`, `../data` or `/data`. */
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
  /** True for an external volume, and for a folder outside of the project's folder. */
  readonly isExternal: boolean;
}

export interface PlannedNetwork {
  readonly key: string;
  readonly declared: Network;
  /** The network's name on the engines. */
  readonly name: string;
  /** The name of the network's Pulumi resource, without the component's name. */
  readonly resource: string;
  /** `bridge` stands for every driver of a network on one host. */
  readonly driver: "bridge" | "overlay" | "external";
  readonly hosts: readonly (string | undefined)[];
}

/** The project's files that a host gets. All paths are relative to the project's folder. */
export interface PlannedCopies {
  readonly mounts: readonly CopiedMount[];
  readonly hostData: readonly string[];
  readonly files: readonly CopiedFile[];
  readonly emptyFolders: readonly string[];
}

export interface CopiedMount {
  readonly service: string;
  readonly path: string;
  readonly readOnly: boolean;
}

export interface CopiedFile {
  readonly path: string;
  readonly sha256: string;
  /**
   * As in Git, only the owner's execute bit of the original counts, because the other bits depend
   * on the umask of each clone.
   */
  readonly mode: "644" | "755";
  /** True if the copy's permissions must keep out the host's other users. */
  readonly isPrivate: boolean;
  readonly content: Buffer;
}

/** Something on an engine that two containers or two networks must not have by accident. */
export interface Asset {
  readonly kind:
    | "container name"
    | "host port"
    | "address"
    | "volume"
    | "folder"
    | "network name"
    | "subnet";
  readonly value: string;
  /** The host address of a port, or the network of an address. */
  readonly scope?: string | undefined;
  /** The path in the container at which a volume or folder is mounted. */
  readonly target?: string;
}

/** An asset of one of the project's services or networks. */
export interface Holding extends Asset {
  /** The Compose key of the service or network. */
  readonly holder: string;
  /** The name of the holder's Pulumi resource, without the component's name. */
  readonly resource: string;
  /** True for an external volume, and for a folder outside of the project's folder. */
  readonly isExternal?: boolean;
  readonly isOverlay?: boolean;
}

/** The swarm that stores a project's overlays. */
export interface SwarmAccess {
  /** The name of the host through which the overlays are created and removed. */
  readonly manager: string;
  /** Undefined if an argument gives the id, or if a preview finds no swarm yet. */
  readonly clusterId?: string | undefined;
}
