import { markAsPlaced, type Shell, sh } from "../../../../components/internal/index.ts";
import { type Container, nameInTopology, serviceName } from "../../../hosts/containers.ts";
import type { Netns } from "../../../hosts/netns.ts";
import { keepsContainersApart, type Network } from "../../../hosts/networks.ts";
import { sharedNetworks } from "../../trace/ends.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";

// Chooses the name or address to suggest in fixes of the form "connect to TARGET".

/** The fix is a change to the client's settings, and not a command for a host. */
export const connectAdvice = (target: Shell): Shell => markAsPlaced(sh`connect to ${target}`);

/**
 * Returns the networks that two containers share. `open` networks let containers communicate;
 * `closed` networks have enable_icc=false.
 */
export async function networksBetween(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
): Promise<{ readonly open: Network[]; readonly closed: Network[] }> {
  const names = await sharedNetworks(graph, from, to);
  const { networks } = await graph.hostNamespaces(from.host);
  const shared = networks.filter(({ name }) => names.includes(name));
  return {
    open: shared.filter((network) => !keepsContainersApart(network)),
    closed: shared.filter(keepsContainersApart),
  };
}

/**
 * Returns the name or address by which one container reaches another, or undefined if the two share
 * no network that lets them communicate.
 */
export async function targetFor(
  graph: NamespaceGraph,
  from: Netns | undefined,
  to: Netns,
): Promise<string | undefined> {
  const [container] = to.containers;
  if (!from || !container || to.kind !== "container") return undefined;
  const { open, closed } = await networksBetween(graph, from, to);
  const withNames = open.find(({ name }) => name !== "bridge");
  if (withNames) return dnsNameOnNetwork(withNames.name, from, container, closed);
  return open.length > 0 ? container.addresses.bridge : undefined;
}

/**
 * Returns a name that the sender resolves to a container's address on one user-defined network. The
 * plain name may resolve to a network with enable_icc=false, or to an --add-host entry. In those
 * cases returns NAME.NETWORK, which Docker's DNS server also resolves.
 */
export function dnsNameOnNetwork(
  network: string,
  from: Netns,
  container: Container,
  closed: readonly Network[],
): string {
  const service = serviceName(container);
  const name = container.details.aliases[network]?.includes(service)
    ? service
    : nameInTopology(container);
  const isListed = from.containers[0]?.details.extraHosts.some(
    (entry) => entry.split(/[:=]/)[0] === name,
  );
  return closed.length > 0 || isListed ? `${name}.${network}` : name;
}
