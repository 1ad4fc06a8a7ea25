import { type Container, publishedPorts } from "../../hosts/containers.ts";
import type { Netns } from "../../hosts/netns.ts";
import { hasAddress } from "../../hosts/observe.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { NamespaceGraph } from "./namespaceGraph.ts";
import { type Flow, isLoopback, type Path, type Translation } from "./path.ts";

export interface Publisher {
  readonly container: Container;
  /** The container's port to which the published port leads. */
  readonly inside: number;
}

/** Returns the container that publishes the address and port of a packet on a host. */
export async function publisherAt(
  { kind, host, interfaces }: Netns,
  { protocol, destination, port }: Flow,
): Promise<Publisher | undefined> {
  if (kind !== "host" || port === undefined) return undefined;
  const isOwn = isLoopback(destination) || interfaces.some((each) => hasAddress(each, destination));
  if (!isOwn) return undefined;
  for (const container of (await ignoreProbeError(host.session.containers()))?.values() ?? []) {
    const found = publishedPorts(container, protocol).find(
      (each) => each.port === port && ["0.0.0.0", destination].includes(each.address),
    );
    if (found) return { container, inside: found.inside };
  }
  return undefined;
}

/** A published port that a path uses, whether or not the path then reaches the container. */
export interface Publication {
  /** The namespace of the host that publishes the port. */
  readonly root: Netns;
  readonly container: Container;
  /** The container's namespace. Undefined if the namespace cannot be inspected. */
  readonly netns: Netns | undefined;
  /** Undefined if no NAT rule changes the packet's destination, so that docker-proxy gets it. */
  readonly translation: Translation | undefined;
}

export async function publicationOn(
  graph: NamespaceGraph,
  { translations, ending, at, flow }: Path,
): Promise<Publication | undefined> {
  const publicationAt = async (root: Netns, asked: Flow, translation?: Translation) => {
    const { container } = (await publisherAt(root, asked)) ?? {};
    if (!container) return undefined;
    const netns = await ignoreProbeError(graph.ofContainer(root.host, container));
    return { root, container, netns, translation };
  };
  for (const translation of translations.filter(changesDestination)) {
    const found = await publicationAt(translation.netns, translation.before, translation);
    if (found) return found;
  }
  return ending === "delivered" ? publicationAt(at, flow) : undefined;
}

const changesDestination = ({ before, after }: Translation): boolean =>
  before.destination !== after.destination || before.port !== after.port;

/** Returns the container's namespace if NAT, and not docker-proxy, must bring the packet there. */
export const natTargetOf = (publication: Publication | undefined): Netns | undefined =>
  publication?.translation && publication.netns;
