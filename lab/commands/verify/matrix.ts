import pMap from "p-map";
import { hostId, hostOf, parseNodeId } from "../../../components/internal/index.ts";
import type { Source } from "../../../stacks/checks/fields.ts";
import type { Topology, TopologyNode } from "../../../stacks/topology/topology.ts";
import { type Container, hasCompleted } from "../../hosts/containers.ts";
import { LabError } from "../../hosts/errors.ts";
import { netnsExecOfProcess } from "../../hosts/netnsExec.ts";
import { ignoreProbeError, ProbeError } from "../../hosts/probeError.ts";
import { requireRunningContainer } from "../../hosts/required.ts";
import type { CommandOutcome, HostSessions } from "../../hosts/session.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { commandOutcomeFrom } from "../../verify/checks/from.ts";
import { destinationAddressOnPath, sourceOf } from "../../verify/checks/nodes.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { adjacencyOf } from "../../verify/topology/adjacency.ts";
import { pathBetween } from "../../verify/topology/paths.ts";
import { table } from "../terminal/table.ts";

/** One cell of the reachability matrix: whether `from` should reach `to`, and whether it does. */
export interface Pair {
  readonly from: string;
  readonly to: string;
  readonly expected: boolean;
  /** True if the destination replied to a ping. Undefined if reachability was not tested. */
  readonly actual: boolean | undefined;
  /**
   * The reason why the topology has no path from source to destination, or why no ping was sent.
   */
  readonly why?: string;
}

const HERE = hostId(undefined);
const AT_ONCE = 6;
const PATIENCE_SEC = 2;
/** A shell script that pings all its arguments in parallel and prints the addresses that reply. */
const PING_ALL = `command -v ping >/dev/null || exit 127
for address; do (ping -c 1 -W ${PATIENCE_SEC} "$address" >/dev/null 2>&1 && echo "$address") & done; wait`;

/**
 * Tests with ping which hosts, containers and namespaces of an environment reach each other, for
 * every pair and in both directions. If `labs` is not empty, only the named labs are tested.
 */
export async function reachMatrix(
  { topology, hosts }: Outputs,
  labs: readonly string[] = [],
): Promise<Pair[]> {
  const containers = topology.nodes
    .filter(({ kind }) => kind === "container")
    .map(({ name }) => name);
  const all = hostSessions(hosts, { containers });
  const declared = stacksOf(topology, labs);
  const hasEnded = await Promise.all(declared.map((node) => isCompletedTask(all, node)));
  const stacks = declared.filter((_, index) => !hasEnded[index]);
  const rows = await pMap(stacks, (from) => rowOf(topology, all, from, stacks), {
    concurrency: AT_ONCE,
  });
  return rows.flat();
}

/**
 * Returns the topology nodes that have their own network stack, limited to `labs` if any are given.
 * Hosts belong to no lab and are always included.
 */
function stacksOf(topology: Topology, labs: readonly string[]): TopologyNode[] {
  const known = [...new Set(topology.nodes.flatMap(({ lab }) => lab ?? []))];
  const unknown = labs.filter((lab) => !known.includes(lab));
  if (unknown.length > 0)
    throw new LabError(`there is no lab ${unknown.join(", ")}; labs: ${known.join(", ")}`);
  const { stackOf } = adjacencyOf(topology);
  return topology.nodes.filter(
    ({ id, kind, lab }) =>
      ["host", "container", "namespace"].includes(kind) &&
      stackOf(id) === id &&
      (labs.length === 0 || lab === undefined || labs.includes(lab)),
  );
}

const containerOf = async (
  all: HostSessions,
  { id, kind, name }: TopologyNode,
): Promise<Container | undefined> =>
  kind === "container"
    ? (await ignoreProbeError(all(hostOf(id)).containers()))?.get(name)
    : undefined;

async function isCompletedTask(all: HostSessions, node: TopologyNode): Promise<boolean> {
  const container = node.facts.oneOff === undefined ? undefined : await containerOf(all, node);
  return container !== undefined && hasCompleted(container);
}

/**
 * Returns the destination container's address on a network that both containers are attached to.
 * Inspects the live containers, so it also finds a network that the topology does not declare.
 */
async function sharedAddress(
  all: HostSessions,
  from: TopologyNode,
  to: TopologyNode,
): Promise<string | undefined> {
  const [sender, target] = await Promise.all([containerOf(all, from), containerOf(all, to)]);
  if (!sender || !target) return undefined;
  const shared = Object.keys(target.addresses).filter(
    (name) => sender.addresses[name] && target.addresses[name],
  );
  if (hostOf(from.id) === hostOf(to.id) || shared.length === 0)
    return target.addresses[shared[0] ?? ""];
  // At this point the two containers are on different hosts. Bridge networks of the same name on
  // two hosts are unrelated, so only a shared overlay network can connect the containers.
  const networks = await ignoreProbeError(all(hostOf(to.id)).networks());
  return target.addresses[shared.find((name) => networks?.get(name)?.driver === "overlay") ?? ""];
}

async function rowOf(
  topology: Topology,
  all: HostSessions,
  from: TopologyNode,
  stacks: readonly TopologyNode[],
): Promise<Pair[]> {
  const ways = await Promise.all(
    stacks
      .filter((to) => to !== from)
      .map(async (to) => {
        const path = pathBetween(topology, from.id, to.id);
        const leak = path.blocked === undefined ? undefined : await sharedAddress(all, from, to);
        if (leak !== undefined) return { to, path, isTried: true, address: leak };
        // Don't ping a destination if the source's routes would send the ping to an unrelated
        // machine that has the same IP address.
        const isTried = path.blocked === undefined || !path.astray;
        return {
          to,
          path,
          isTried,
          address: isTried ? await destinationAddressOnPath(topology, all, path, to) : undefined,
        };
      }),
  );
  const addresses = ways.flatMap(({ address }) => address ?? []);
  const { answers, why: pingProblem } = await pingAddresses(all, from, addresses);
  return ways.map(({ to, path, isTried, address }): Pair => {
    const expected = path.blocked === undefined;
    const pair = { from: from.id, to: to.id, expected };
    if (!isTried || answers === undefined)
      return { ...pair, actual: undefined, why: path.blocked ?? pingProblem ?? "" };
    if (address === undefined) {
      // A stopped container has no address to ping. Count that as a failure only if the topology
      // says that the container should be reachable.
      const why = path.blocked ?? pingProblem ?? `${to.name} has no address`;
      return { ...pair, actual: expected ? false : undefined, why };
    }
    const why = path.blocked ?? pingProblem;
    return { ...pair, actual: answers.has(address), ...(why !== undefined && { why }) };
  });
}

/**
 * Pings the addresses from a source, and returns the addresses that reply as `answers`. If the
 * probe fails, for example because the source is stopped, `answers` is empty. If the source has no
 * shell or no ping command, `answers` is undefined. In both cases, `why` gives the reason.
 */
async function pingAddresses(
  all: HostSessions,
  from: TopologyNode,
  addresses: readonly string[],
): Promise<{ readonly answers?: ReadonlySet<string>; readonly why?: string }> {
  const source = sourceOf(from);
  if (source === undefined) return { why: `${from.name} is outside of all hosts: no shell there` };
  try {
    const { ok, text } = await pingFrom(all, from, source, [
      "sh",
      "-c",
      PING_ALL,
      "ping",
      ...addresses,
    ]);
    return ok
      ? { answers: new Set(text.split("\n")) }
      : { why: `${from.name} has no ping command` };
  } catch (error) {
    if (error instanceof ProbeError) return { answers: new Set(), why: error.message };
    throw error;
  }
}

/**
 * Runs the ping command in the source's network namespace. The image of a user's service may have
 * neither a shell nor ping, so for such a container on a remote host, this runs the host's shell
 * and ping inside the container's namespace.
 */
async function pingFrom(
  all: HostSessions,
  { id, name, facts }: TopologyNode,
  source: Source,
  command: readonly string[],
): Promise<CommandOutcome> {
  const session = all(hostOf(id));
  if (facts.service === undefined || session.local)
    return commandOutcomeFrom(all, source, command, "network");
  const { pid } = await requireRunningContainer(session, name);
  return session.outcome([...netnsExecOfProcess(pid), ...command]);
}

export const isAsExpected = ({ expected, actual }: Pair): boolean =>
  actual === undefined || actual === expected;

function mark({ expected, actual }: Pair): string {
  if (actual === undefined) return expected ? "?" : ".";
  if (actual) return expected ? "+" : "!";
  return expected ? "X" : "-";
}

const LEGEND = [
  ["+", "reaches it, as expected"],
  ["-", "does not reach it, as expected"],
  [".", "no path, and not probed: it has no address, or the packet would leave the environment"],
  ["?", "not probed: the source has no shell or no ping command"],
  ["X", "should reach it, and does not"],
  ["!", "should not reach it, and does"],
] as const;

/**
 * Formats the reachability matrix with a row per source, a column per destination, and a legend.
 */
export function matrixTable(pairs: readonly Pair[]): string {
  const ids = [...new Set(pairs.flatMap(({ from, to }) => [from, to]))];
  const marks = new Map(pairs.map((pair) => [`${pair.from} ${pair.to}`, mark(pair)]));
  const number = (id: string) => String(ids.indexOf(id) + 1);
  const grid = table([
    ["", "FROM \\ TO", ...ids.map(number)],
    ...ids.map((from) => [
      number(from),
      nameOf(from),
      ...ids.map((to) => marks.get(`${from} ${to}`) ?? ""),
    ]),
  ]);
  const used = LEGEND.filter(([sign]) => [...marks.values()].includes(sign));
  const wrong = pairs.filter((pair) => !isAsExpected(pair));
  const lines = wrong.map(({ from, to, actual, why = "" }) => {
    const reason = why && (actual ? `, although ${why}` : `: ${why}`);
    return `WRONG ${nameOf(from)} ${actual ? "reaches" : "does not reach"} ${nameOf(to)}${reason}`;
  });
  const triedCount = pairs.filter(({ actual }) => actual !== undefined).length;
  const tally = `${pairs.length} pairs, ${triedCount} tried, ${wrong.length} wrong`;
  const parts = [grid, table(used)];
  if (lines.length > 0) parts.push(lines.join("\n"));
  parts.push(tally);
  return parts.join("\n\n");
}

/**
 * Returns the display name of a topology node: `NAME`, or `NAME@HOST` for a node on a remote host.
 */
function nameOf(id: string): string {
  const { name, on } = parseNodeId(id);
  if (id === HERE) return "this host";
  return on === undefined ? name : `${name}@${on}`;
}
