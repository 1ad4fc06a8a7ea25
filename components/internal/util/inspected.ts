import * as z from "zod";

// The parts of the output of `docker inspect` that dockernet reads. The lab command validates an
// engine's output with the schemas, and components use only their types.

const Strings = z.array(z.string()).readonly().nullish();
const StringMap = z.record(z.string(), z.string()).nullable();
const KeySet = z.record(z.string(), z.unknown()).nullish();
const Binding = z.object({ HostIp: z.string().default(""), HostPort: z.string() });
const Ports = z.record(z.string(), z.array(Binding).nullable()).nullish();

/**
 * The `Config` section of `docker inspect`: a container's settings, or an image's default settings.
 */
const Config = z.object({
  Hostname: z.string().optional(),
  Cmd: Strings,
  Entrypoint: Strings,
  Env: Strings,
  User: z.string().optional(),
  WorkingDir: z.string().optional(),
  StopSignal: z.string().optional(),
  Labels: StringMap.optional(),
  Volumes: KeySet,
  ExposedPorts: KeySet,
  Healthcheck: z.object({ Test: Strings }).nullish(),
});
export type Config = z.infer<typeof Config>;

const HealthCheckRun = z.object({ ExitCode: z.int().default(0), Output: z.string() });
const Mount = z.object({
  Type: z.string().default(""),
  Source: z.string().default(""),
  RW: z.boolean().default(true),
  Name: z.string().optional(),
  Destination: z.string(),
});
const Endpoint = z.object({
  NetworkID: z.string().default(""),
  IPAddress: z.string(),
  IPPrefixLen: z.int().optional(),
  GlobalIPv6Address: z.string().optional(),
  MacAddress: z.string().optional(),
  Aliases: Strings,
});
export type InspectedEndpoint = z.infer<typeof Endpoint>;

export const InspectedContainer = z.object({
  Id: z.string(),
  Name: z.string(),
  Image: z.string().default(""),
  RestartCount: z.int().default(0),
  HostsPath: z.string().default(""),
  ResolvConfPath: z.string().default(""),
  Config,
  HostConfig: z.object({
    NetworkMode: z.string(),
    PidMode: z.string().optional(),
    IpcMode: z.string().optional(),
    LogConfig: z.object({ Type: z.string(), Config: StringMap }).optional(),
    NanoCpus: z.number().default(0),
    PortBindings: Ports,
    Links: Strings,
    Dns: Strings,
    ExtraHosts: Strings,
  }),
  State: z.object({
    Status: z.string().default(""),
    Running: z.boolean(),
    Paused: z.boolean(),
    Restarting: z.boolean().default(false),
    Pid: z.int(),
    StartedAt: z.string().default(""),
    FinishedAt: z.string().default(""),
    ExitCode: z.int(),
    OOMKilled: z.boolean().default(false),
    Error: z.string().optional(),
    Health: z.object({ Status: z.string(), Log: z.array(HealthCheckRun).nullish() }).optional(),
  }),
  Mounts: z.preprocess((mounts) => mounts ?? [], z.array(Mount)),
  NetworkSettings: z.object({
    SandboxKey: z.string(),
    Ports,
    Networks: z.record(z.string(), Endpoint).nullable(),
  }),
});
export type InspectedContainer = z.infer<typeof InspectedContainer>;

/** For a container without a health check, Podman reports a health with an empty status. */
export function withoutEmptyHealth(container: InspectedContainer): InspectedContainer {
  if (container.State.Health?.Status !== "") return container;
  return { ...container, State: { ...container.State, Health: undefined } };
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

export const InspectedNetwork = z.object({
  Id: z.string(),
  Name: z.string(),
  Driver: z.string(),
  Scope: z.string().default("local"),
  Labels: StringMap,
  Options: StringMap,
  Internal: z.boolean().default(false),
  Attachable: z.boolean().default(false),
  /** The endpoints on this engine, by container id. An overlay also has an endpoint `lb-NAME`. */
  Containers: z.record(z.string(), z.object({ Name: z.string() })).nullish(),
  IPAM: z.object({
    Config: z.array(z.object({ Subnet: z.string(), Gateway: z.string().optional() })).nullable(),
  }),
});
export type InspectedNetwork = z.infer<typeof InspectedNetwork>;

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
