import { posix } from "node:path";
import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import type { MountedStore, Store } from "../../internal/state/records/data.ts";
import { digest } from "../../internal/util/digest.ts";
import { DEFAULT_ENGINE } from "../../internal/util/dockerNames.ts";

// The ledger's vocabulary (docs/internals/design.md#data-on-hosts).

/** A container, a swarm service or an etcd cluster, as the state or the program has it. */
export interface Service {
  /** The URNs under which the state may have the service. */
  readonly ids: readonly string[];
  /** The resource name under which `discardData` accepts the loss of a machine. */
  readonly component: string;
  /** Such as `the container db`. */
  readonly title: string;
  /** The names of the resource, the container and the service. */
  readonly names: readonly string[];
  readonly image?: string | undefined;
  /** The name of the service's host, if the service has only one. */
  readonly host?: string;
  readonly mounts: readonly MountedStore[];
  /** The stores that `removeVolumes` or `volumePerNode` gives up. */
  readonly givesUp?: "anonymous" | "all" | undefined;
  /** How to keep the data, if the usual advice does not fit. */
  readonly remedy?: string | undefined;
  /** True if an earlier update has removed the service, so that no new service continues it. */
  readonly isRemoved?: boolean;
}

/** The machines or disks that have a host's volumes and folders. */
export interface Place extends Pick<Store, "host" | "port"> {
  readonly volume: Store["machine"];
  readonly folder: Store["machine"];
}

/** A mount before its machine is known. */
export type Mount = Pick<MountedStore, "kind" | "name" | "path" | "isReadOnly">;

export const mountsAt = (place: Place, mounts: readonly Mount[]): MountedStore[] =>
  mounts.map(({ kind, name, path, isReadOnly }) => ({
    kind,
    name,
    path,
    isReadOnly: isReadOnly || undefined,
    machine: kind === "volume" ? place.volume : place.folder,
    host: place.host,
    port: place.port,
  }));

/** Stands for every practice node, whose data is disposable. */
export const PRACTICE_MACHINE = "practice";
export const WORKSTATION = "host-";

/** Returns the serial of a host that the program does not create. `id` is its identity or address. */
export const serialOfHost = (id: string): string => WORKSTATION + digest(id);

/**
 * Returns the serial of an engine that a provider reaches without SSH. The default engine has one
 * serial on every workstation.
 */
export function serialOfEngine(endpoint: string | undefined): string {
  const defaults = [DEFAULT_ENGINE, process.env.DOCKER_HOST, process.env.DOCKER_CONTEXT];
  return !endpoint || defaults.includes(endpoint) ? WORKSTATION : serialOfHost(endpoint);
}

/** Returns the serial of a swarm's node whose host the program does not declare. */
export const serialOfNode = (nodeName: string): string => `node-${nodeName}`;

export const isOnVm = ({ machine }: Pick<Store, "machine">): boolean =>
  machine !== undefined && !/^(host|node)-/.test(machine);

type Located = Pick<Store, "machine" | "host" | "port">;

/** A new port alone, or a new name alone, makes no other machine. */
export function isOnSameMachine(one: Located, other: Located): boolean {
  if (!one.machine || one.machine !== other.machine) return false;
  const hasOtherPort = (one.port ?? other.port) !== (other.port ?? one.port);
  return !hasOtherPort || one.host === other.host;
}

/** False for sockets and system paths, which many programs mount writable. */
export const mayHoldData = (hostPath: string): boolean =>
  !/\.sock$|^\/(dev|proc|sys|etc\/localtime|etc\/timezone)(\/|$)/.test(hostPath);

/** True if a volume's name was generated, as for an anonymous volume: 64 hexadecimal digits. */
export const isAnonymous = (volume: string): boolean => /^[0-9a-f]{64}$/.test(volume);

export type ContainerMounts = Partial<
  pulumi.Unwrap<Pick<docker.ContainerArgs, "volumes" | "tmpfs" | "mounts">>
>;

interface AnyMount {
  readonly type?: string | undefined;
  readonly source?: string | undefined;
  readonly target?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly volumeOptions?: { readonly subpath?: string | undefined } | null | undefined;
}

/** Returns those mounts of a container or a swarm service that can hold data. */
export function storesAmong(mounts: readonly AnyMount[]): Mount[] {
  return mounts.flatMap(
    ({ type = "volume", source, target = "", readOnly, volumeOptions }): Mount[] => {
      const common = { path: posix.resolve("/", target), isReadOnly: readOnly };
      if (!source) return [];
      const name = posix.join(source, volumeOptions?.subpath ?? "", ".");
      if (type === "volume") return [{ kind: "volume", name, ...common }];
      const isFolder = type === "bind" && mayHoldData(source);
      return isFolder ? [{ kind: "folder", name: posix.resolve("/", source), ...common }] : [];
    },
  );
}

export function storesOfContainer({ volumes, mounts }: ContainerMounts): Mount[] {
  const ofVolumes = (volumes ?? []).map(({ volumeName, hostPath, containerPath, readOnly }) => ({
    type: volumeName ? "volume" : "bind",
    source: volumeName || hostPath,
    target: containerPath,
    readOnly,
  }));
  return storesAmong([...ofVolumes, ...(mounts ?? [])]);
}

/** A folder that is only read has the project's files, or the host's. */
export const holdsData = ({ kind, isReadOnly }: Mount): boolean => kind !== "folder" || !isReadOnly;

export const DISCARD_SETTING = "dockernet:discardData";
/** Accepts losses for one run, beside the setting. `npm start` sets this after it has asked. */
export const DISCARD_VARIABLE = "DOCKERNET_DISCARD_DATA";
