import * as z from "zod";
import { readScript } from "../../components/host-script/scriptText.ts";
import { leaves, Node } from "./etcd/keys.ts";
import { ProbeError } from "./probeError.ts";
import { parsed } from "./readJson.ts";
import type { HostSession } from "./session.ts";

const ASK = `${readScript(new URL("etcd/ask.sh", import.meta.url))}\nask_member "$@"`;
/** Where libnetwork keeps its networks in etcd (libnetwork, datastore). */
const NETWORKS = "/docker/network/v1.0/network";
const PATIENCE_SEC = 3;

const Version = z.object({ etcdserver: z.string() });
const Committed = z.object({ action: z.literal("get") });
const Members = z.object({
  members: z.array(z.object({ name: z.string(), clientURLs: z.array(z.string()) })),
});
const Self = z.object({ name: z.string(), state: z.string() });
const Value = z.object({ node: z.object({ value: z.string() }) });
const KeyNotFound = z.object({ errorCode: z.literal(100) });
const Stored = z.object({ id: z.string(), name: z.string() });

/**
 * Version of the member at a client URL, by default the host's own; undefined if it does not
 * answer.
 */
export const etcdVersion = async (session: HostSession, url = ""): Promise<string | undefined> =>
  (await askOrUndefined(session, `${url}/version`, Version))?.etcdserver;

/**
 * Whether a host's own member has a quorum. /health would also fail during an alarm, when the v2
 * API still writes.
 */
export const etcdHealthy = async (session: HostSession): Promise<boolean> =>
  (await askOrUndefined(session, `/v2/keys/?quorum=true`, Committed)) !== undefined;

/** Whether a host says that no etcd runs on it: only the exit code 1 of pidof(8) does. */
export const etcdStopped = async (session: HostSession): Promise<boolean> =>
  (await session.readOrUndefined(["sh", "-c", "pidof etcd || [ $? = 1 ]"])) === "";

/** The members that a host's own member knows, by name; undefined where it does not answer. */
export const etcdMembers = async (session: HostSession) =>
  (await askOrUndefined(session, `/v2/members`, Members))?.members.sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );

/** Name and role (`leader`, `follower`) of a host's own member; undefined where none answers. */
export async function etcdSelf(
  session: HostSession,
): Promise<{ readonly name: string; readonly role: string } | undefined> {
  const self = await askOrUndefined(session, `/v2/stats/self`, Self);
  return self && { name: self.name, role: self.state.replace(/^State/, "").toLowerCase() };
}

/**
 * A host's own member with its role, and whether it has a quorum behind it; undefined where none
 * answers.
 */
export async function etcdMember(session: HostSession) {
  const [self, healthy] = await Promise.all([etcdSelf(session), etcdHealthy(session)]);
  return self && { ...self, healthy };
}

/** The network that etcd holds under an id of Docker's; undefined where it holds none. */
export async function storedNetwork(session: HostSession, id: string) {
  const found = await readKey(session, `${NETWORKS}/${id}/`, Value);
  return Stored.safeParse(parsed(found?.node.value)).data;
}

/**
 * All keys below /docker in the etcd of a host, each with what it is for. Throws if etcd does not
 * answer.
 */
export async function storeKeys(
  session: HostSession,
): Promise<{ readonly key: string; readonly meaning: string }[]> {
  const found = await readKey(session, `/docker?recursive=true`, z.object({ node: Node }));
  return leaves(found?.node ?? {})
    .flatMap(({ key }) => key ?? [])
    .sort()
    .map((key) => ({ key, meaning: meaningOf(key) }));
}

/**
 * The keys below /docker that do not expire, a line each: name and value, encoded as in a URL.
 * Undefined if there is no such key. Throws if etcd has no quorum.
 */
export async function engineKeys(session: HostSession): Promise<string | undefined> {
  const found = await readKey(
    session,
    `/docker?recursive=true&quorum=true`,
    z.object({ node: Node }),
  );
  return (
    found &&
    leaves(found.node, ({ expiration }) => expiration === undefined)
      .map(
        ({ key = "", value = "" }) =>
          `${key.split("/").map(encodeURIComponent).join("/")} ${encodeURIComponent(value)}`,
      )
      .join("\n")
  );
}

/** What the keys below /docker in etcd are for, by prefix (libnetwork, datastore). */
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

export const meaningOf = (key: string): string =>
  MEANINGS.find(([prefix]) => key.startsWith(prefix))?.[1] ?? "not the engine's";

/** A key of the v2 API; undefined only if etcd says that there is none. */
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

/** Asks a host's own member for a path, or another one for a URL. */
async function askOrUndefined<T extends z.ZodType>(
  session: HostSession,
  url: string,
  as: T,
): Promise<z.infer<T> | undefined> {
  return as.safeParse(
    parsed(await session.runOrUndefined(["sh", "-c", ASK, "sh", String(PATIENCE_SEC), url])),
  ).data;
}
