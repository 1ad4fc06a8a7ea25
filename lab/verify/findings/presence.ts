import { stackLabels } from "../../../components/lib/util/identity.ts";
import { hostId, nodeId } from "../../../components/lib/util/nodeId.ts";
import type { Topology, TopologyNode } from "../../../stacks/topology/topology.ts";
import { type Container, ownContainers } from "../../hosts/containers.ts";
import { isUp } from "../../hosts/interfaces.ts";
import { labelled } from "../../hosts/labels.ts";
import { needsRoot } from "../../hosts/netnsExec.ts";
import { observe } from "../../hosts/observe.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { identityOf, markOf } from "../declared/ours.ts";

/**
 * - `up`: it is there, and works
 * - `down`: it is there, and does not
 * - `missing`: its host says that it is not there
 * - `unknown`: its host could not be asked
 */
export type Presence = "up" | "down" | "missing" | "unknown";

/** The kinds of objects that a host lists. */
const LISTED = ["network", "container", "namespace"] as const;
type Listed = (typeof LISTED)[number];
export const isListed = (kind: string): kind is Listed => LISTED.some((each) => each === kind);

/** Whether an object is on a host. `lab inspect` and the picture both ask here, and so agree. */
export const presenceOf = async (
  host: ObservedHost,
  kind: Listed,
  name: string,
): Promise<Presence> => (await ifSeen(observedPresence(host, kind, name))) ?? "unknown";

async function observedPresence(
  { session }: ObservedHost,
  kind: Listed,
  name: string,
): Promise<Presence> {
  const { containers, namespaces, networks, interfaces } = observe(session);
  if (kind === "container") return ofContainer((await containers()).get(name));
  if (kind === "namespace") return (await namespaces()).includes(name) ? "up" : "missing";
  const network = (await networks()).get(name);
  if (!network) return "missing";
  if (network.driver !== "bridge") return "up";
  return (await interfaces()).some((each) => each.name === network.bridge && isUp(each))
    ? "up"
    : "down";
}

function ofContainer(container: Container | undefined): Presence {
  if (!container) return "missing";
  return container.running && container.health !== "unhealthy" ? "up" : "down";
}

/**
 * The objects on a host that carry an environment's mark and are not in its topology, as nodes for
 * it.
 */
export async function unexpectedOn(
  environment: string,
  { nodes }: Topology,
  host: ObservedHost,
): Promise<TopologyNode[]> {
  const { containers, networks } = observe(host.session);
  const labels = stackLabels(identityOf(environment));
  const node = (kind: Listed, name: string, facts = {}): TopologyNode => ({
    id: nodeId(kind, name, host.on),
    kind,
    name,
    in: hostId(host.on),
    facts,
  });
  return [
    ...labelled(await networks(), labels).map(({ name, driver }) =>
      node("network", name, { driver }),
    ),
    ...ownContainers(await containers(), labels).map(({ name }) => node("container", name)),
    ...(await markedNamespaces(environment, host)).map((name) => node("namespace", name)),
  ].filter(({ id }) => !nodes.some((each) => each.id === id));
}

/** The namespaces whose loopback says that they are an environment's. Only root sees that. */
export async function markedNamespaces(
  environment: string,
  { session }: ObservedHost,
): Promise<string[]> {
  if (needsRoot(session)) return [];
  const { namespaces, inside } = observe(session);
  const marked = (await namespaces()).map(async (name) =>
    (await inside(name)).some((each) => each.name === "lo" && each.alias === markOf(environment))
      ? [name]
      : [],
  );
  return (await Promise.all(marked)).flat();
}
