import * as z from "zod";
import { type FactScript, type Facts, shellScript } from "./facts.ts";
import { parsed } from "./readJson.ts";
import type { HostSession } from "./session.ts";

const Info = z.object({
  ServerVersion: z.string().default(""),
  ServerErrors: z.array(z.string()).default([]),
  OSType: z.string().default(""),
  OperatingSystem: z.string().default(""),
  DockerRootDir: z.string().default(""),
  /** Its storage driver. */
  Driver: z.string().default(""),
  Swarm: z.object({ LocalNodeState: z.string().default("") }).nullish(),
  SecurityOptions: z.array(z.string()).nullish(),
  FirewallBackend: z.object({ Driver: z.string() }).nullish(),
});
/** What `docker info` tells of an engine. */
export type EngineInfo = z.infer<typeof Info>;

const read = (facts: Facts): EngineInfo | undefined =>
  Info.safeParse(parsed(facts.get("engine"))).data;

/** Reads the output of facts.sh; undefined if the engine is down. */
export function engineInfo(facts: Facts): EngineInfo | undefined {
  const info = read(facts);
  return info && info.ServerVersion !== "" && info.ServerErrors.length === 0 ? info : undefined;
}

/** Why an engine does not answer, as far as `docker info` says it. */
export const engineErrors = (facts: Facts): readonly string[] => read(facts)?.ServerErrors ?? [];

/** What an engine calls itself if it is not Docker, such as `Podman Engine`. */
export function otherEngine(facts: Facts): string | undefined {
  const name = facts.get("engine.part");
  return name === "Engine" ? undefined : name;
}

/** The APIs that an engine speaks, as `1.41`; undefined if it does not report them. */
export function engineApi(
  facts: Facts,
): { readonly newest: string; readonly oldest: string } | undefined {
  const [newest, oldest] = facts.get("engine.speaks")?.split(" ") ?? [];
  return newest === undefined || oldest === undefined ? undefined : { newest, oldest };
}

/** Version of the engine of a host; undefined where it does not answer. */
export const engineVersion = (session: HostSession): Promise<string | undefined> =>
  session.readOrUndefined(["docker", "version", "--format", "{{.Server.Version}}"]);

/** The major version; undefined if the version is not a number, as in a build without version. */
export function majorOf(version: string): number | undefined {
  const major = Number(/^v?(\d+)\./.exec(version)?.[1] ?? 0);
  return major === 0 ? undefined : major;
}

/** The first major version of Docker without cluster stores. */
const FIRST_WITHOUT_STORES = 23;

/** Whether an engine of this version is known to be too new for a cluster store. */
export function lacksClusterStores(version = ""): boolean {
  const major = majorOf(version);
  return major !== undefined && major >= FIRST_WITHOUT_STORES;
}

/**
 * The cluster store of an engine, and the address by which other engines find it; empty without
 * one.
 */
export interface ClusterStore {
  readonly url: string;
  readonly advertise: string;
}

const SHOWN_STORE: FactScript = {
  script: new URL("../../components/cluster-store-engine/shown.sh", import.meta.url),
  call: "shown_store",
};

/** Undefined if the engine does not answer. */
export async function clusterStore(session: HostSession): Promise<ClusterStore | undefined> {
  const printed = await session.readOrUndefined(["sh", "-c", shellScript([SHOWN_STORE])]);
  if (printed === undefined) return undefined;
  const [url = "", advertise = ""] = printed.split(" ");
  return { url, advertise };
}

const NO_ENGINE = "command -v docker || command -v dockerd || echo none";

/**
 * Whether another host says that Docker is not installed, so that it has no containers. False if it
 * does not answer.
 */
export const lacksEngine = async (session: HostSession): Promise<boolean> =>
  !session.local && (await session.readOrUndefined(["sh", "-c", NO_ENGINE])) === "none";
