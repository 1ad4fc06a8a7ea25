import * as z from "zod";
import {
  type FactScript,
  type Facts,
  readFacts,
  shellScript,
} from "../../components/internal/index.ts";
import { clusterStore } from "./engineInfo.ts";
import { etcdScriptText } from "./etcd/script.ts";
import { KeyNotFound, leafKeys, V2Response } from "./etcd/v2.ts";
import { ProbeError } from "./probeError.ts";
import { parseJsonOrUndefined } from "./readJson.ts";
import type { HostSession } from "./session.ts";

/** An etcd member, and a session on its host. The host may run members of other clusters too. */
export interface NamedMember {
  readonly name: string;
  readonly session: HostSession;
}

export const ASK_SCRIPT = new URL("etcd/ask.sh", import.meta.url);
const STORE_SCRIPT = new URL("etcd/store.sh", import.meta.url);
/**
 * The etcd key under which Docker's libnetwork stores networks (see libnetwork's datastore
 * package).
 */
const NETWORKS = "/docker/network/v1.0/network";
const PATIENCE_SEC = 3;
/** Without a quorum, several requests time out in turn. */
const STANDING_MS = 20_000;

const Version = z.object({ etcdserver: z.string() });
const Urls = z.array(z.string());
const Members = z.object({
  members: z.array(z.object({ name: z.string(), clientURLs: Urls, peerURLs: Urls })),
});
const Self = z.object({ name: z.string(), state: z.string() });
const Value = z.object({ node: z.object({ value: z.string() }) });
const Stored = z.object({ id: z.string(), name: z.string() });

/**
 * Returns the etcd version of a member, or of the peer at the client URL `url`. Returns undefined
 * if there is no response.
 */
export const etcdVersion = async (member: NamedMember, url = ""): Promise<string | undefined> =>
  Version.safeParse(await askMember(member, `${url}/version`)).data?.etcdserver;

const STANDINGS = ["quorum", "data", "empty", "damaged", "unknown"] as const;

/**
 * `quorum` if a member has a quorum, and `unknown` if its host cannot tell. A member without a
 * quorum has `data`, is `empty`, or is `damaged` if its data is neither complete nor gone.
 */
export type Standing = (typeof STANDINGS)[number];

export const standingFacts = (name: string): FactScript => ({
  script: ASK_SCRIPT,
  variables: { NAME: name },
  call: "standing",
});

export const standingIn = ({ get }: Facts): Standing =>
  STANDINGS.find((each) => each === get("standing")) ?? "unknown";

/** True if a member has a quorum. Returns undefined if the member's host cannot tell. */
export async function hasQuorum({ name, session }: NamedMember): Promise<boolean | undefined> {
  const command = ["sh", "-c", shellScript([standingFacts(name)])];
  const printed = await session.run(command, STANDING_MS).catch(() => "");
  const standing = standingIn(readFacts(printed));
  return standing === "unknown" ? undefined : standing === "quorum";
}

/**
 * Returns the command line of a member, which is empty if the member does not run. Returns
 * undefined if the member's host cannot tell.
 */
export async function etcdArguments({ name, session }: NamedMember): Promise<string[] | undefined> {
  const script = etcdScriptText(ASK_SCRIPT, "arguments", { NAME: name });
  const printed = await session.readOrUndefined(["sh", "-c", script]);
  return printed?.split("\n").filter((word) => word !== "");
}

/** True if a member's host confirms that the member does not run. */
export const etcdStopped = async (member: NamedMember): Promise<boolean> =>
  (await etcdArguments(member))?.length === 0;

/**
 * Returns the cluster members that a member knows, sorted by name. Returns undefined if that member
 * does not respond.
 */
export const etcdMembers = async (member: NamedMember) =>
  Members.safeParse(await askMember(member, "/v2/members")).data?.members.sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );

/**
 * Returns the name and role (`leader` or `follower`) of a member, or undefined if the member does
 * not respond.
 */
export async function etcdSelf(
  member: NamedMember,
): Promise<{ readonly name: string; readonly role: string } | undefined> {
  const self = Self.safeParse(await askMember(member, "/v2/stats/self")).data;
  return self && { name: self.name, role: self.state.replace(/^State/, "").toLowerCase() };
}

/**
 * Returns the name and role of a member, and whether the member has a quorum. Returns undefined if
 * the member does not respond.
 */
export async function etcdMember(member: NamedMember) {
  const [self, healthy] = await Promise.all([etcdSelf(member), hasQuorum(member)]);
  return self && { ...self, healthy };
}

/**
 * Returns the network that etcd stores under a Docker network ID, or undefined if etcd has no such
 * network.
 */
export async function storedNetwork(member: NamedMember, id: string) {
  const found = parseKey(await askMember(member, `/v2/keys${NETWORKS}/${id}/`), Value);
  return Stored.safeParse(parseJsonOrUndefined(found?.node.value)).data;
}

interface StoreKey {
  readonly key: string;
  readonly meaning: string;
}

const DOCKER_KEYS = "/v2/keys/docker?recursive=true";

/**
 * Returns all etcd keys below /docker, each with a description of the key's purpose. Throws if the
 * member does not respond.
 */
export const storeKeys = async (member: NamedMember): Promise<StoreKey[]> =>
  describeKeys(await askMember(member, DOCKER_KEYS));

/** Like {@link storeKeys}, for the cluster store of a host's engine. */
export const engineStoreKeys = async (session: HostSession): Promise<StoreKey[]> =>
  describeKeys(await askEngineStore(session, DOCKER_KEYS));

/** Returns the ports of the cluster store of a host's engine, as far as they can be read. */
export async function engineStorePorts(session: HostSession) {
  const [member] =
    Members.safeParse(await askEngineStore(session, "/v2/members")).data?.members ?? [];
  const store = await clusterStore(session);
  return { clientPort: portOf(store?.url), peerPort: portOf(member?.peerURLs[0]) };
}

/** Reads the text, because the class URL hides a port that is the default of its scheme. */
export function portOf(url = ""): number | undefined {
  const [, port] = /:(\d+)(?:\/|$)/.exec(url) ?? [];
  return port === undefined ? undefined : Number(port);
}

const describeKeys = (answer: unknown): StoreKey[] =>
  leafKeys(parseKey(answer, V2Response)?.node ?? {})
    .flatMap(({ key }) => key ?? [])
    .sort()
    .map((key) => ({ key, meaning: describeStoreKey(key) }));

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
 * Parses the v2 API's answer for a key. Returns undefined only if etcd reports that the key does
 * not exist, and throws on any other failure.
 */
function parseKey<T extends z.ZodType>(answer: unknown, as: T): z.infer<T> | undefined {
  if (KeyNotFound.safeParse(answer).success) return undefined;
  const { success, data } = as.safeParse(answer);
  if (!success) throw new ProbeError("etcd did not answer for the engines' keys");
  return data;
}

/** A bare path goes to the member itself, and a full URL can address any member of its cluster. */
const askMember = ({ name, session }: NamedMember, url: string): Promise<unknown> =>
  askOrUndefined(session, etcdScriptText(ASK_SCRIPT, 'ask_member "$@"', { NAME: name }), url);

async function askEngineStore(session: HostSession, path: string): Promise<unknown> {
  const address = URL.parse((await clusterStore(session))?.url ?? "")?.host;
  if (!address) return undefined;
  const script = etcdScriptText(STORE_SCRIPT, 'ask_store "$@"', {});
  return askOrUndefined(session, script, `${address}${path}`);
}

/** Runs a script that sends a request to etcd. Returns the JSON response, or undefined on failure. */
async function askOrUndefined(session: HostSession, script: string, url: string): Promise<unknown> {
  const command = ["sh", "-c", script, "sh", String(PATIENCE_SEC), url];
  return parseJsonOrUndefined(await session.runOrUndefined(command));
}
