import { hostOf } from "../../../stacks/topology/nodeId.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { sayFrom } from "../../checks/from.ts";
import { addressOn, sourceOf } from "../../checks/nodes.ts";
import { LabError } from "../../cli/errors.ts";
import { labelled } from "../../cli/table.ts";
import { type Context, type EnvironmentHost, environmentHost } from "../../findings/context.ts";
import { objectFaults } from "../../findings/object.ts";
import { firewallFaults } from "../../findings/packet.ts";
import { SERVICE_LABEL } from "../../observe/containers.ts";
import { distinct, type Finding } from "../../observe/finding.ts";
import { observe } from "../../observe/observe.ts";
import { ifSeen } from "../../observe/probeError.ts";
import { type Path, pathBetween } from "../../topology/paths.ts";
import { entriesOf, isolationEntries } from "./entries.ts";
import { type Explanation, explanation, faultRows, picture } from "./format.ts";
import { pinged, unseenRows } from "./probe.ts";

export async function explainPath(context: Context, start: TopologyNode, end: TopologyNode): Promise<Explanation> {
  const { topology } = context.outputs;
  const path = pathBetween(topology, start.id, end.id);
  const names = (id: string) => topology.nodes.find((node) => node.id === id)?.name ?? id;
  const target = await targetOf(context, path, end);
  const ids = [...new Set([start.id, ...path.hops.map((hop) => hop.to), end.id])];
  const nodes = ids.flatMap((id) => topology.nodes.find((node) => node.id === id) ?? []);
  const networks = nodes.filter(({ kind }) => kind === "network");
  const hops = await Promise.all(
    path.hops.map(async (hop) => [
      names(hop.to),
      [hop.by, ...((await ifSeen(entriesOf(context, hop, { target, networks }))) ?? [])].join("; "),
    ]),
  );
  const isBlocked = path.blocked !== undefined;
  const faults = distinct([
    ...(await Promise.all(nodes.filter(isJudged).map((node) => faultsOf(context, node)))).flat(),
    ...(await firewallFaultsOf(context, nodes, isBlocked ? "arrived" : "lost")),
  ]);
  const answer = target && end.kind !== "port" && (await pingedFrom(context, start, target));
  const rules = isBlocked && path.apart ? await ifSeen(isolationEntries(context, path.apart)) : [];
  return explanation(
    faults,
    `from ${start.name} to ${end.name}${isBlocked ? ", which does not arrive" : ""}`,
    picture([[start.name, `a ${start.kind}${target ? `, which sends to ${target}` : ""}`], ...hops]),
    labelled([
      ...(isBlocked ? [["blocked", `at ${names(path.at)}: ${path.blocked}`]] : []),
      ...(rules ?? []).map((rule) => ["rule", rule]),
      ...(answer ? [["ping", `${answer} from ${target}`]] : []),
      ...((await ifSeen(nameRow(context, start, end))) ?? []),
      ...faultRows(faults),
      ...(await unseenRows(placeOf(context, start))),
    ]),
  );
}

const placeOf = (context: Context, { id }: TopologyNode): EnvironmentHost => environmentHost(context, hostOf(id));
const sessionsOf = (context: Context) => (on: string | undefined) => environmentHost(context, on).session;

/** The address that packets to an object go to. */
export async function targetOf(context: Context, path: Path, end: TopologyNode): Promise<string | undefined> {
  const { kind, facts } = end;
  // The router of a network with a parent is another machine.
  if (kind === "network") return facts.parent === undefined ? facts.gateway : undefined;
  const isInside = kind === "container" || kind === "namespace";
  return isInside ? addressOn(context.outputs.topology, sessionsOf(context), path, end) : facts.address;
}

async function pingedFrom(context: Context, start: TopologyNode, address: string): Promise<string | undefined> {
  const source = sourceOf(start);
  if (source === undefined) return undefined;
  return pinged((command) => sayFrom(sessionsOf(context), source, command, "network"), address).catch((error) => {
    if (error instanceof LabError) return undefined;
    throw error;
  });
}

/** Whether a container resolves another one by its name on the network. */
async function nameRow(context: Context, start: TopologyNode, end: TopologyNode): Promise<string[][]> {
  if (start.kind !== "container" || end.kind !== "container") return [];
  const [asking, other] = await Promise.all(
    [start, end].map(async (node) => (await observe(placeOf(context, node).session).containers()).get(node.name)),
  );
  if (!asking || !other) return [];
  const { aliases, hostname } = other.details;
  const name = other.labels[SERVICE_LABEL] ?? Object.values(aliases).flat()[0] ?? hostname;
  const asked = ["docker", "exec", asking.name, "getent", "ahostsv4", name];
  const { ok, text } = await placeOf(context, start).session.say(asked);
  // Not every image has getent.
  if (/executable file not found/.test(text)) return [];
  const answer = ok ? `knows ${name} as ${text.split(/\s/)[0]}` : `does not know the name ${name}`;
  return [["name", `${start.name} ${answer}`]];
}

/** The outside has no shell, and a host is judged with what is on it. */
const isJudged = ({ kind, in: inside }: TopologyNode): boolean =>
  ["container", "network", "namespace"].includes(kind) && inside !== undefined;

const faultsOf = (context: Context, { id, kind, name }: TopologyNode): Promise<Finding[]> =>
  objectFaults(context, { kind, name, on: hostOf(id) });

async function firewallFaultsOf(
  context: Context,
  nodes: readonly TopologyNode[],
  failure: "lost" | "arrived",
): Promise<Finding[]> {
  const containers = nodes.filter(({ kind }) => kind === "container");
  const [first] = containers;
  if (!first) return [];
  const host = placeOf(context, first);
  const names = containers.filter((each) => placeOf(context, each) === host).map(({ name }) => name);
  const own = nodes.some(({ kind }) => kind === "host" || kind === "port");
  return firewallFaults(host, { containers: names, addresses: [], failure, own });
}
