import * as z from "zod";
import { readScript } from "../../components/internal/index.ts";
import { KeyNotFound, leafKeys, V2Response } from "./etcd/v2.ts";
import { ProbeError } from "./probeError.ts";
import { parseJsonOrUndefined } from "./readJson.ts";
import type { HostSession } from "./session.ts";

const ASK = `${readScript(new URL("etcd/ask.sh", import.meta.url))}\nask_member "$@"`;
/**
 * The etcd key under which Docker's libnetwork stores networks (see libnetwork's datastore
 * package).
 */
const NETWORKS = "/docker/network/v1.0/network";
const PATIENCE_SEC = 3;

const Version = z.object({ etcdserver: z.string() });
const Committed = z.object({ action: z.literal("get") });
const Members = z.object({
  members: z.array(z.object({ name: z.string(), clientURLs: z.array(z.string()) })),
});
const Self = z.object({ name: z.string(), state: z.string() });
const Value = z.object({ node: z.object({ value: z.string() }) });
const Stored = z.object({ id: z.string(), name: z.string() });

/**
 * Returns the version of the etcd member at a client URL, by default the member on this host.
 * Returns undefined if the member does not respond.
 */
export const etcdVersion = async (session: HostSession, url = ""): Promise<string | undefined> =>
  (await askOrUndefined(session, `${url}/version`, Version))?.etcdserver;

/**
 * True if the etcd member on a host has a quorum. Uses a quorum read instead of /health, because
 * /health also fails during an alarm, when the v2 API still accepts writes.
 */
export const etcdHealthy = async (session: HostSession): Promise<boolean> =>
  (await askOrUndefined(session, `/v2/keys/?quorum=true`, Committed)) !== undefined;

/**
 * True if the host confirms that no etcd process is running. Only exit code 1 of pidof(8) counts as
 * confirmation, and any other failure gives false.
 */
export const etcdStopped = async (session: HostSession): Promise<boolean> =>
  (await session.readOrUndefined(["sh", "-c", "pidof etcd || [ $? = 1 ]"])) === "";

/**
 * Returns the cluster members known to the etcd member on a host, sorted by name. Returns undefined
 * if that member does not respond.
 */
export const etcdMembers = async (session: HostSession) =>
  (await askOrUndefined(session, `/v2/members`, Members))?.members.sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );

/**
 * Returns the name and role (`leader` or `follower`) of the etcd member on a host, or undefined if
 * no member responds.
 */
export async function etcdSelf(
  session: HostSession,
): Promise<{ readonly name: string; readonly role: string } | undefined> {
  const self = await askOrUndefined(session, `/v2/stats/self`, Self);
  return self && { name: self.name, role: self.state.replace(/^State/, "").toLowerCase() };
}

/**
 * Returns the name and role of the etcd member on a host, and whether the member has a quorum.
 * Returns undefined if no member responds.
 */
export async function etcdMember(session: HostSession) {
  const [self, healthy] = await Promise.all([etcdSelf(session), etcdHealthy(session)]);
  return self && { ...self, healthy };
}

/**
 * Returns the network that etcd stores under a Docker network ID, or undefined if etcd has no such
 * network.
 */
export async function storedNetwork(session: HostSession, id: string) {
  const found = await readKey(session, `${NETWORKS}/${id}/`, Value);
  return Stored.safeParse(parseJsonOrUndefined(found?.node.value)).data;
}

/**
 * Returns all etcd keys below /docker, each with a description of the key's purpose. Throws if the
 * host's etcd member does not respond.
 */
export async function storeKeys(
  session: HostSession,
): Promise<{ readonly key: string; readonly meaning: string }[]> {
  const found = await readKey(session, `/docker?recursive=true`, V2Response);
  return leafKeys(found?.node ?? {})
    .flatMap(({ key }) => key ?? [])
    .sort()
    .map((key) => ({ key, meaning: describeStoreKey(key) }));
}

/**
 * Descriptions of the etcd keys below /docker, by key prefix (see libnetwork's datastore package).
 */
const MEANINGS: readonly (readonly [prefix: string, meaning: string])[] = [
  [
    "/docker/nodes/",
    "a running engine and its advertised address; the entry expires when the engine stops",
  ],
  [`${NETWORKS}/`, "a network: its name, id, driver and options"],
  [
    "/docker/network/v1.0/endpoint_count/",
    "how many containers are on a network, so that it is not removed while in use",
  ],
  ["/docker/network/v1.0/endpoint/", "a container on a network: its name, address and MAC address"],
  ["/docker/network/v1.0/ipam/", "the addresses of a subnet, and which of them are taken"],
  ["/docker/network/v1.0/idm/", "the VXLAN numbers that are taken"],
  ["/docker/network/v1.0/overlay/", "the subnet and the VXLAN number of an overlay network"],
  ["/docker/network/v1.0/", "the engines' own record of their store"],
];

export const describeStoreKey = (key: string): string =>
  MEANINGS.find(([prefix]) => key.startsWith(prefix))?.[1] ?? "not the engine's";

/**
 * Reads a key with etcd's v2 API. Returns undefined only if etcd reports that the key does not
 * exist, and throws on any other failure.
 */
async function readKey<T extends z.ZodType>(
  session: HostSession,
  key: string,
  as: T,
): Promise<z.infer<T> | undefined> {
  const answer = await askOrUndefined(session, `/v2/keys${key}`, z.unknown());
  if (KeyNotFound.safeParse(answer).success) return undefined;
  const { success, data } = as.safeParse(answer);
  if (!success) throw new ProbeError("etcd did not answer for the engines' keys");
  return data;
}

/**
 * Sends a request to etcd from a host and returns the parsed response, or undefined on failure. A
 * bare path goes to the member on that host, and a full URL can address any member.
 */
async function askOrUndefined<T extends z.ZodType>(
  session: HostSession,
  url: string,
  as: T,
): Promise<z.infer<T> | undefined> {
  return as.safeParse(
    parseJsonOrUndefined(
      await session.runOrUndefined(["sh", "-c", ASK, "sh", String(PATIENCE_SEC), url]),
    ),
  ).data;
}
