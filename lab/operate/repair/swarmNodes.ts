import { failureTolerance } from "../../../components/etcd/index.ts";
import { objectName, parseNodeId, poll } from "../../../components/internal/index.ts";
import {
  managersOf,
  nodesOfAny,
  type SwarmNode,
  type SwarmSelf,
  swarmNodes,
} from "../../hosts/swarm.ts";
import { swarmMembership } from "../../hosts/swarmMembership.ts";
import { maxHostSlowness } from "../../verify/checks/probe.ts";
import { identityOf } from "../../verify/declared/ours.ts";
import { hostNodeOf, type Outputs } from "../../verify/declared/outputs.ts";
import {
  contextOf,
  type EnvironmentContext,
  environmentHost,
} from "../../verify/findings/context.ts";
import { goneHosts } from "../state/logins.ts";

/**
 * The condition in which a swarm node was found:
 * - `member`: the node's engine is a member of the swarm.
 * - `left`: the engine is not in any swarm.
 * - `other-swarm`: the engine manages a different swarm.
 * - `excluded`: the engine has swarm data, but cannot take part or is not listed by the managers.
 * - `locked`: the engine is a manager with autolock that has restarted, and waits for its key.
 * - `silent`: the host does not respond, but may come back.
 * - `removed`: the host was removed together with its data.
 */
export type NodeState =
  | "member"
  | "left"
  | "other-swarm"
  | "excluded"
  | "locked"
  | "silent"
  | "removed";

export interface FoundSwarm {
  /**
   * The names of the swarm's managers. The other nodes join the swarm through the first manager.
   */
  readonly managers: readonly string[];
  readonly states: ReadonlyMap<string, NodeState>;
  readonly hasQuorum: boolean;
  /** The names of the practice nodes whose containers are stopped or missing. */
  readonly off: readonly string[];
  /** The nodes that should be managers according to the settings, but are workers in the swarm. */
  readonly demoted: readonly string[];
  /** The hosts marked `gone: true` in the settings. Such a host counts as `removed` for good. */
  readonly gone: readonly string[];
  /** The swarm nodes that are workers according to their own Docker engine. */
  readonly workers: readonly string[];
}

/**
 * How long a swarm leader may keep responding after losing its quorum, on a host of normal speed.
 */
const LEADER_MS = 30_000;
const POLL_INTERVAL_MS = 1_000;

/** Inspects every node of the environment's swarm. Returns undefined if there is no swarm. */
export async function findSwarm(
  environment: string,
  outputs: Outputs,
): Promise<FoundSwarm | undefined> {
  const check = outputs.checks.find(({ kind }) => kind === "swarmNodes");
  if (check?.kind !== "swarmNodes") return undefined;
  const context = contextOf(environment, outputs);
  const gone = goneHosts(environment);
  const names = [...new Set([...Object.keys(check.expect), ...gone])];
  const remaining = managersOf(check).filter((name) => !gone.includes(name));
  const listNodes = () =>
    nodesOfAny((name) => environmentHost(context, name).session, remaining).catch(() => undefined);
  const nodes = await listNodes();
  const inspect = async (name: string): Promise<FoundNode> =>
    gone.includes(name) ? { state: "removed" } : inspectNode(context, name, nodes);
  const found = new Map(
    await Promise.all(names.map(async (name) => [name, await inspect(name)] as const)),
  );
  const states = new Map([...found].map(([name, { state }]) => [name, state]));
  // Even a failed update writes the desired swarm roles to the stack outputs, so the outputs may no
  // longer list a host marked `gone: true` as a manager. If the swarm's nodes still report such a
  // host as a manager, use their list of managers instead.
  const known = knownManagers(outputs, found);
  const managers = known.some((name) => gone.includes(name)) ? known : managersOf(check);
  const running = await localContainers(context);
  const off = running ? names.filter((name) => isOff(context, name, running)) : [];
  const hasQuorum =
    nodes !== undefined &&
    !(losesQuorum(nodes, found) && (await isLeaderless(listNodes, maxHostSlowness(outputs.hosts))));
  const demoted = managers.filter((name) =>
    nodes?.some(({ id, role }) => id === found.get(name)?.nodeId && role === "worker"),
  );
  const workers = names.filter((name) => found.get(name)?.isWorker);
  return { managers, states, hasQuorum, off, demoted, gone, workers };
}

/** Returns the IP address at which the environment's other hosts reach the named host. */
export const lanAddress = ({ topology }: Outputs, name: string): string =>
  hostNodeOf(topology, name)?.facts.address ?? "";

/**
 * Returns the swarm managers that any node reports. The environment's hosts come first, by name and
 * in their usual order. Managers outside the environment follow, by IP address.
 */
function knownManagers(outputs: Outputs, found: ReadonlyMap<string, FoundNode>): string[] {
  const addresses = [...new Set([...found.values()].flatMap(({ managers = [] }) => managers))];
  const hosts = [...found.keys()].filter((name) => addresses.includes(lanAddress(outputs, name)));
  return [
    ...hosts,
    ...addresses.filter((address) => !hosts.some((name) => lanAddress(outputs, name) === address)),
  ];
}

export interface FoundNode {
  readonly state: NodeState;
  /** The engine's swarm node id. Undefined if the engine is not in a swarm. */
  readonly nodeId?: string | undefined;
  readonly isWorker?: boolean;
  readonly managers?: SwarmSelf["managers"];
}

/**
 * True if so many of the listed managers have lost their data that no majority remains, even though
 * a manager still responds. The leader takes some seconds to notice a lost quorum, and until then
 * the leader would accept joins that cannot complete.
 */
export function losesQuorum(
  nodes: readonly Pick<SwarmNode, "id" | "name" | "role">[],
  found: ReadonlyMap<string, FoundNode>,
): boolean {
  const listed = nodes.filter(({ role }) => role === "manager");
  const lost = listed.filter(({ id, name }) => {
    const { state = "silent", nodeId } = found.get(name) ?? {};
    return state !== "silent" && state !== "locked" && nodeId !== id;
  });
  return lost.length > failureTolerance(listed.length);
}

/**
 * Polls the swarm's managers. Returns true as soon as no manager responds, or false if a manager
 * still responds at the time limit.
 */
async function isLeaderless(listNodes: () => Promise<unknown>, slowness: number): Promise<boolean> {
  const end = Date.now() + LEADER_MS * slowness;
  const nodes = await poll(listNodes, { until: (nodes) => !nodes, end, pauseMs: POLL_INTERVAL_MS });
  return nodes === undefined;
}

const localContainers = ({ here }: EnvironmentContext) =>
  here.session.containers().catch(() => undefined);

/** Returns the name of the container that runs a practice node, or undefined for any other host. */
function containerOf({ outputs }: EnvironmentContext, name: string): string | undefined {
  const within = hostNodeOf(outputs.topology, name)?.in;
  return within === undefined ? undefined : parseNodeId(within).name;
}

function isOff(
  context: EnvironmentContext,
  name: string,
  all: ReadonlyMap<string, { readonly running: boolean }>,
): boolean {
  const container = containerOf(context, name);
  return container !== undefined && !all.get(container)?.running;
}

async function inspectNode(
  context: EnvironmentContext,
  name: string,
  nodes: readonly Pick<SwarmNode, "id">[] | undefined,
): Promise<FoundNode> {
  const { session } = environmentHost(context, name);
  const membership = await swarmMembership(session, nodes);
  if (membership.kind === "left" || membership.kind === "locked") return { state: membership.kind };
  if (!("self" in membership))
    return { state: (await isRemoved(context, name)) ? "removed" : "silent" };
  const { state, nodeId, isManager, managers } = membership.self;
  if (membership.kind === "member") {
    return { state: "member", nodeId, managers, isWorker: state === "active" && !isManager };
  }
  const answers = isManager && (await swarmNodes(session).catch(() => undefined)) !== undefined;
  return { state: answers ? "other-swarm" : "excluded", nodeId };
}

/**
 * True if the host is a practice node whose volume, which held the engine's data, no longer exists.
 */
async function isRemoved(context: EnvironmentContext, name: string): Promise<boolean> {
  if (containerOf(context, name) === undefined) return false;
  const volumes = await context.here.session.runOrUndefined(["docker", "volume", "ls", "--quiet"]);
  const own = objectName(identityOf(context.environment), `${name}-docker`);
  return volumes !== undefined && !volumes.split("\n").includes(own);
}
