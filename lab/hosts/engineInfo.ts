import * as z from "zod";
import { type FactScript, type Facts, shellScript } from "../../components/internal/index.ts";
import { parseJsonOrUndefined } from "./readJson.ts";
import type { HostSession } from "./session.ts";

const Info = z.object({
  ServerVersion: z.string().default(""),
  ServerErrors: z.array(z.string()).default([]),
  OSType: z.string().default(""),
  OperatingSystem: z.string().default(""),
  DockerRootDir: z.string().default(""),
  /** The engine's storage driver. */
  Driver: z.string().default(""),
  Swarm: z.object({ LocalNodeState: z.string().default("") }).nullish(),
  SecurityOptions: z.array(z.string()).nullish(),
  FirewallBackend: z.object({ Driver: z.string() }).nullish(),
});
export type EngineInfo = z.infer<typeof Info>;

const read = (facts: Facts): EngineInfo | undefined =>
  Info.safeParse(parseJsonOrUndefined(facts.get("engine"))).data;

/**
 * Parses the `docker info` result that facts.sh printed. Returns undefined if the engine is down.
 */
export function engineInfo(facts: Facts): EngineInfo | undefined {
  const info = read(facts);
  return info && info.ServerVersion !== "" && info.ServerErrors.length === 0 ? info : undefined;
}

/** Returns the errors that `docker info` reported when the engine did not respond. */
export const engineErrors = (facts: Facts): readonly string[] => read(facts)?.ServerErrors ?? [];

/**
 * Returns the product name of an engine that is not Docker, such as `Podman Engine`. Returns
 * undefined for Docker.
 */
export function nonDockerEngineName(facts: Facts): string | undefined {
  const name = facts.get("engine.part");
  return name === "Engine" ? undefined : name;
}

/**
 * Returns the newest and oldest API versions that an engine supports, such as `1.41`, or undefined
 * if the engine does not report them.
 */
export function engineApi(
  facts: Facts,
): { readonly newest: string; readonly oldest: string } | undefined {
  const [newest, oldest] = facts.get("engine.speaks")?.split(" ") ?? [];
  return newest === undefined || oldest === undefined ? undefined : { newest, oldest };
}

/** Returns the version of a host's Docker engine, or undefined if the engine does not respond. */
export const engineVersion = (session: HostSession): Promise<string | undefined> =>
  session.readOrUndefined(["docker", "version", "--format", "{{.Server.Version}}"]);

/**
 * Returns the major number of a Docker version, or undefined if the version is not numeric, as in
 * an unversioned development build.
 */
export function majorOf(version: string): number | undefined {
  const major = Number(/^v?(\d+)\./.exec(version)?.[1] ?? 0);
  return major === 0 ? undefined : major;
}

/** The first major version of Docker that no longer supports `--cluster-store`. */
const FIRST_WITHOUT_STORES = 23;

/**
 * True if this Docker version is too new to support a cluster store. False if the version is
 * unknown.
 */
export function lacksClusterStores(version = ""): boolean {
  const major = majorOf(version);
  return major !== undefined && major >= FIRST_WITHOUT_STORES;
}

/**
 * The URL of an engine's cluster store, and the address that the engine advertises to other
 * engines. Both fields are empty if the engine has no cluster store.
 */
export interface ClusterStore {
  readonly url: string;
  readonly advertise: string;
}

const SHOWN_STORE: FactScript = {
  script: new URL("../../components/host/library/shown.sh", import.meta.url),
  call: "print_cluster_store",
};

/**
 * Reads the cluster store settings of a host's engine. Returns undefined if the engine does not
 * respond.
 */
export async function clusterStore(session: HostSession): Promise<ClusterStore | undefined> {
  const printed = await session.readOrUndefined(["sh", "-c", shellScript([SHOWN_STORE])]);
  if (printed === undefined) return undefined;
  const [url = "", advertise = ""] = printed.split(" ");
  return { url, advertise };
}

const NO_ENGINE = "command -v docker || command -v dockerd || echo none";

/**
 * True if a remote host reports that Docker is not installed, which proves that the host has no
 * containers. False for the local host and for a host that does not respond.
 */
export const lacksEngine = async (session: HostSession): Promise<boolean> =>
  !session.local && (await session.readOrUndefined(["sh", "-c", NO_ENGINE])) === "none";
