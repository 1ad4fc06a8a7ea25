import { setTimeout } from "node:timers/promises";
import { failureTolerance } from "../../../components/etcd-cluster/settings.ts";
import { objectName } from "../../../components/lib/util/identity.ts";
import { hostId, parseNodeId } from "../../../components/lib/util/nodeId.ts";
import {
  managersOf,
  nodesOfAny,
  type SwarmNode,
  type SwarmSelf,
  swarmNodes,
} from "../../hosts/swarm.ts";
import { swarmMembership } from "../../hosts/swarmMembership.ts";
import { slowest } from "../../verify/checks/probe.ts";
import { identityOf } from "../../verify/declared/ours.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import {
  contextOf,
  type EnvironmentContext,
  environmentHost,
} from "../../verify/findings/context.ts";
import { goneHosts } from "../state/logins.ts";

/**
 * What is left of a node of a swarm: its engine is in the swarm (`there`), in none (`left`), or
 * manages another one (`apart`), has the data of a node that cannot take part or that the managers
 * do not list (`excluded`), or its host does not answer, for now (`silent`) or since it was removed
 * with its data (`removed`).
 */
export type NodeState = "there" | "left" | "apart" | "excluded" | "silent" | "removed";

/** The nodes of a swarm as they were found. */
export interface FoundSwarm {
  /** Begins with the one that lets the others in. */
  readonly managers: readonly string[];
  readonly states: ReadonlyMap<string, NodeState>;
  readonly hasQuorum: boolean;
  /** Practice nodes whose containers do not run. */
  readonly off: readonly string[];
  /** Managers of the settings that the swarm has as workers. */
  readonly demoted: readonly string[];
  /** Hosts with `gone: true`. They count as `removed`, and never come back. */
  readonly gone: readonly string[];
  /** Nodes that say themselves that they are workers. */
  readonly workers: readonly string[];
}

/**
 * How long a leader may answer without the others, on a host of usual speed, and the time between
 * two probes.
 */
const LEADER_MS = 30_000;
const LOOK_MS = 1_000;

/** Undefined if the environment has no swarm. */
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
  const ask = () =>
    nodesOfAny((name) => environmentHost(context, name).session, remaining).catch(() => undefined);
  const nodes = await ask();
  const lookAt = async (name: string): Promise<FoundNode> =>
    gone.includes(name) ? { state: "removed" } : foundOn(context, name, nodes);
  const found = new Map(
    await Promise.all(names.map(async (name) => [name, await lookAt(name)] as const)),
  );
  const states = new Map([...found].map(([name, { state }]) => [name, state]));
  // An update records the roles that it wants even if it fails, so only the nodes still know that a
  // gone host is a manager.
  const known = knownManagers(outputs, found);
  const managers = known.some((name) => gone.includes(name)) ? known : managersOf(check);
  const running = await here(context);
  const off = running ? names.filter((name) => isOff(context, name, running)) : [];
  const hasQuorum =
    nodes !== undefined &&
    !(losesQuorum(nodes, found) && (await isLeaderless(ask, slowest(outputs.hosts))));
  const demoted = managers.filter((name) =>
    nodes?.some(({ id, role }) => id === found.get(name)?.nodeId && role === "worker"),
  );
  const workers = names.filter((name) => found.get(name)?.isWorker);
  return { managers, states, hasQuorum, off, demoted, gone, workers };
}

/** The address at which other hosts reach a host. */
export const lanAddress = ({ topology }: Outputs, name: string): string =>
  topology.nodes.find(({ id }) => id === hostId(name))?.facts.address ?? "";

/**
 * The managers that any node knows of: hosts by their names and in their order, then other machines
 * by their addresses.
 */
function knownManagers(outputs: Outputs, found: ReadonlyMap<string, FoundNode>): string[] {
  const addresses = [...new Set([...found.values()].flatMap(({ managers = [] }) => managers))];
  const hosts = [...found.keys()].filter((name) => addresses.includes(lanAddress(outputs, name)));
  return [
    ...hosts,
    ...addresses.filter((address) => !hosts.some((name) => lanAddress(outputs, name) === address)),
  ];
}

/** What was found on the host of a node. */
export interface FoundNode {
  readonly state: NodeState;
  /** The engine's node id; undefined if it is not in a swarm. */
  readonly nodeId?: string | undefined;
  readonly isWorker?: boolean;
  readonly managers?: SwarmSelf["managers"];
}

/**
 * Whether so many of the listed managers are lost with their data that there is no majority,
 * although one still answers: the leader notices after some seconds, and until then it would let
 * nodes join that it could not let in.
 */
export function losesQuorum(
  nodes: readonly Pick<SwarmNode, "id" | "name" | "role">[],
  found: ReadonlyMap<string, FoundNode>,
): boolean {
  const listed = nodes.filter(({ role }) => role === "manager");
  const lost = listed.filter(({ id, name }) => {
    const { state = "silent", nodeId } = found.get(name) ?? {};
    return state !== "silent" && nodeId !== id;
  });
  return lost.length > failureTolerance(listed.length);
}

/** Waits until no manager answers any more; false if one goes on answering. */
async function isLeaderless(ask: () => Promise<unknown>, slowness: number): Promise<boolean> {
  const end = Date.now() + LEADER_MS * slowness;
  do {
    if ((await ask()) === undefined) return true;
    await setTimeout(LOOK_MS);
  } while (Date.now() < end);
  return false;
}

const here = ({ here }: EnvironmentContext) => here.session.containers().catch(() => undefined);

/** The container of a practice node. */
function containerOf({ outputs }: EnvironmentContext, name: string): string | undefined {
  const within = outputs.topology.nodes.find(({ id }) => id === hostId(name))?.in;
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

async function foundOn(
  context: EnvironmentContext,
  name: string,
  nodes: readonly Pick<SwarmNode, "id">[] | undefined,
): Promise<FoundNode> {
  const { session } = environmentHost(context, name);
  const membership = await swarmMembership(session, nodes);
  if (membership.kind === "left") return { state: "left" };
  if (!("self" in membership))
    return { state: (await isRemoved(context, name)) ? "removed" : "silent" };
  const { state, nodeId, isManager, managers } = membership.self;
  if (membership.kind === "member") {
    return { state: "there", nodeId, managers, isWorker: state === "active" && !isManager };
  }
  const answers = isManager && (await swarmNodes(session).catch(() => undefined)) !== undefined;
  return { state: answers ? "apart" : "excluded", nodeId };
}

/** Whether a practice node was removed with its volume, on which the data of its engine was. */
async function isRemoved(context: EnvironmentContext, name: string): Promise<boolean> {
  if (containerOf(context, name) === undefined) return false;
  const volumes = await context.here.session.runOrUndefined(["docker", "volume", "ls", "--quiet"]);
  const own = objectName(identityOf(context.environment), `${name}-docker`);
  return volumes !== undefined && !volumes.split("\n").includes(own);
}
