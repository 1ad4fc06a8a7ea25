// Types for the parts of the output of `docker inspect` that dockernet reads.

/**
 * The `Config` section of `docker inspect`: a container's settings, or an image's default settings.
 */
export interface Config {
  readonly Hostname?: string;
  readonly Cmd?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
  readonly StopSignal?: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly Volumes?: Readonly<Record<string, unknown>> | null;
  readonly ExposedPorts?: Readonly<Record<string, unknown>> | null;
  readonly Healthcheck?: { readonly Test?: readonly string[] };
}

type Ports = Readonly<
  Record<string, readonly { readonly HostIp: string; readonly HostPort: string }[] | null>
> | null;

export interface InspectedContainer {
  readonly Id: string;
  readonly Name: string;
  readonly Image: string;
  readonly RestartCount: number;
  readonly Config: Config;
  readonly HostConfig: {
    readonly NetworkMode: string;
    readonly PidMode?: string;
    readonly IpcMode?: string;
    readonly LogConfig?: {
      readonly Type: string;
      readonly Config: Readonly<Record<string, string>> | null;
    };
    readonly NanoCpus: number;
    readonly PortBindings: Ports;
    readonly ExtraHosts: readonly string[] | null;
  };
  readonly State: {
    readonly Status: string;
    readonly StartedAt: string;
    readonly FinishedAt: string;
    readonly ExitCode: number;
    readonly OOMKilled: boolean;
    readonly Health?: {
      readonly Status: string;
      readonly Log: readonly { readonly ExitCode: number; readonly Output: string }[] | null;
    };
  };
  readonly Mounts: readonly {
    readonly Type: string;
    readonly Source: string;
    readonly RW: boolean;
    readonly Name?: string;
    readonly Destination: string;
  }[];
  readonly NetworkSettings: {
    readonly Ports: Ports;
    readonly Networks: Readonly<
      Record<
        string,
        {
          readonly NetworkID: string;
          readonly IPAddress: string;
          readonly IPPrefixLen?: number;
          readonly GlobalIPv6Address?: string;
        }
      >
    > | null;
  };
}

export interface ImageIdentity {
  readonly Id: string;
  /** Each entry is `REPOSITORY@DIGEST`. */
  readonly RepoDigests?: readonly string[] | null;
}

export interface InspectedVolume {
  readonly Name: string;
  readonly Driver: string;
  readonly Options: Readonly<Record<string, string>> | null;
}

export interface InspectedNetwork {
  readonly Id: string;
  readonly Labels: Readonly<Record<string, string>> | null;
  readonly Name: string;
  readonly Driver: string;
  readonly Options: Readonly<Record<string, string>> | null;
  readonly Internal: boolean;
  /** The endpoints on this engine, by container id. An overlay also has an endpoint `lb-NAME`. */
  readonly Containers?: Readonly<Record<string, { readonly Name: string }>> | null;
  readonly IPAM: {
    readonly Config: readonly { readonly Subnet: string; readonly Gateway?: string }[] | null;
  };
}

/** Returns the ids of the containers whose network, process or IPC namespace a container shares. */
export const joinedContainerIds = ({ HostConfig }: InspectedContainer): string[] =>
  [HostConfig.NetworkMode, HostConfig.PidMode, HostConfig.IpcMode].flatMap(
    (mode) => /^container:(.+)/.exec(mode ?? "")?.[1] ?? [],
  );

/** The part `Swarm` of `docker info`. */
export interface SwarmMembership {
  readonly LocalNodeState: string;
  readonly NodeID?: string;
  readonly NodeAddr?: string;
  /** True on a manager. */
  readonly ControlAvailable?: boolean;
  readonly RemoteManagers?: readonly { readonly NodeID: string }[] | null;
  /** Only a manager with a quorum knows the swarm's id. */
  readonly Cluster?: { readonly ID: string };
}

/** A line of `docker network ls`. */
export interface ListedNetwork {
  readonly ID: string;
  readonly Name: string;
  readonly Driver: string;
  readonly Scope: string;
}
