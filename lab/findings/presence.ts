import { stackLabels } from "../../components/lib/identity.ts";
import { hostId, nodeId } from "../../stacks/topology/nodeId.ts";
import type { Topology, TopologyNode } from "../../stacks/topology/topology.ts";
import { type Container, ownContainers } from "../observe/containers.ts";
import { isUp, namespacesOn } from "../observe/interfaces.ts";
import { labelled } from "../observe/labels.ts";
import { type Host, observe } from "../observe/observe.ts";
import { ProbeError } from "../observe/probeError.ts";
import { identityOf } from "../state/environments.ts";
import { markOf } from "../state/ours.ts";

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

/** Whether an object is on a host. Findings, `lab inspect` and the picture all ask here, and so agree. */
export async function presenceOf({ session }: Host, kind: Listed, name: string): Promise<Presence> {
  try {
    if (kind === "container") return ofContainer((await session.containers()).get(name));
    if (kind === "namespace") {
      const names = await namespacesOn(session);
      if (!names) return "unknown";
      return names.includes(name) ? "up" : "missing";
    }
    const network = (await session.networks()).get(name);
    if (!network) return "missing";
    const all = await observe(session).interfaces();
    // Without the host's interfaces, only the engine describes the bridge.
    if (network.driver !== "bridge" || all.length === 0) return "up";
    return all.some((each) => each.name === network.bridge && isUp(each)) ? "up" : "down";
  } catch (error) {
    if (error instanceof ProbeError) return "unknown";
    throw error;
  }
}

function ofContainer(container: Container | undefined): Presence {
  if (!container) return "missing";
  return container.running && container.health !== "unhealthy" ? "up" : "down";
}

/** The objects on a host that carry an environment's mark and are not in its topology, as nodes for it. */
export async function unexpectedOn(environment: string, { nodes }: Topology, host: Host): Promise<TopologyNode[]> {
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
    ...labelled(await networks(), labels).map(({ name, driver }) => node("network", name, { driver })),
    ...ownContainers(await containers(), labels).map(({ name }) => node("container", name)),
    ...(await markedNamespaces(environment, host)).map((name) => node("namespace", name)),
  ].filter(({ id }) => !nodes.some((each) => each.id === id));
}

/** The namespaces whose loopback says that they are an environment's. */
export async function markedNamespaces(environment: string, { session }: Host): Promise<string[]> {
  const { namespaces, inside } = observe(session);
  const marked = (await namespaces()).map(async (name) =>
    (await inside(name)).some((each) => each.name === "lo" && each.alias === markOf(environment)) ? [name] : [],
  );
  return (await Promise.all(marked)).flat();
}
