import { hostId, nodeId, stackLabels } from "../../../components/internal/index.ts";
import type { Topology, TopologyNode } from "../../../stacks/topology/topology.ts";
import { type Container, containersWithLabels } from "../../hosts/containers.ts";
import { isUp } from "../../hosts/interfaces.ts";
import { filterByLabels } from "../../hosts/labels.ts";
import { needsRoot } from "../../hosts/netnsExec.ts";
import { observe } from "../../hosts/observe.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { environmentOwnerMark, identityOf } from "../declared/ours.ts";

/**
 * The status of a container, network or namespace on a host.
 * - `up`: the object exists and works
 * - `down`: the object exists but does not work
 * - `missing`: the host reports that the object does not exist
 * - `unknown`: the host could not be queried
 */
export type Presence = "up" | "down" | "missing" | "unknown";

/** The kinds of topology node whose existence can be checked by listing the objects on a host. */
const LISTED = ["network", "container", "namespace"] as const;
type Listed = (typeof LISTED)[number];
export const isListed = (kind: string): kind is Listed => LISTED.some((each) => each === kind);

/**
 * Returns the status of a container, network or namespace on a host. `lab inspect` and the topology
 * diagram both use this function, so that they always agree.
 */
export const presenceOf = async (
  host: ObservedHost,
  kind: Listed,
  name: string,
): Promise<Presence> => (await ignoreProbeError(observedPresence(host, kind, name))) ?? "unknown";

async function observedPresence(
  { session }: ObservedHost,
  kind: Listed,
  name: string,
): Promise<Presence> {
  const { containers, namespaces, networks, interfaces } = observe(session);
  if (kind === "container") return containerPresence((await containers()).get(name));
  if (kind === "namespace") return (await namespaces()).includes(name) ? "up" : "missing";
  const network = (await networks()).get(name);
  if (!network) return "missing";
  if (network.driver !== "bridge") return "up";
  const isBridgeUp = (await interfaces()).some(
    (each) => each.name === network.bridge && isUp(each),
  );
  return isBridgeUp ? "up" : "down";
}

function containerPresence(container: Container | undefined): Presence {
  if (!container) return "missing";
  return container.running && container.health !== "unhealthy" ? "up" : "down";
}

/**
 * Returns a topology node for each object on a host that has an environment's owner mark but is not
 * in the environment's topology.
 */
export async function unexpectedObjectsOn(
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
    ...filterByLabels(await networks(), labels).map(({ name, driver }) =>
      node("network", name, { driver }),
    ),
    ...containersWithLabels(await containers(), labels).map(({ name }) => node("container", name)),
    ...(await markedNamespaces(environment, host)).map((name) => node("namespace", name)),
  ].filter(({ id }) => !nodes.some((each) => each.id === id));
}

/**
 * Returns the network namespaces that have an environment's owner mark as the alias of their
 * loopback interface. Reading the alias needs root, so the list is empty without root.
 */
export async function markedNamespaces(
  environment: string,
  { session }: ObservedHost,
): Promise<string[]> {
  if (needsRoot(session)) return [];
  const { namespaces, inside } = observe(session);
  const marked = (await namespaces()).map(async (name) => {
    const interfaces = await inside(name);
    const isMarked = interfaces.some(
      (each) => each.name === "lo" && each.alias === environmentOwnerMark(environment),
    );
    return isMarked ? [name] : [];
  });
  return (await Promise.all(marked)).flat();
}
