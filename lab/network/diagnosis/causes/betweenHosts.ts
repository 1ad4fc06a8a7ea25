import {
  encryptionGuess,
  type PathEnd,
  portFaults,
  portFaultsBothWays,
  USES,
} from "../../../../components/host/index.ts";
import { type Finding, isAddress, PORTS } from "../../../../components/internal/index.ts";
import type { Netns } from "../../../hosts/netns.ts";
import { hasAddress } from "../../../hosts/observe.ts";
import type { ObservedHost } from "../../../hosts/session.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import type { Hop, Path } from "../../trace/path.ts";

/** Reports a tunnel whose packets leave one host and do not arrive at the next. Needs no tcpdump. */
export async function lostBetweenHosts(
  graph: NamespaceGraph,
  paths: readonly Path[],
): Promise<Finding[]> {
  const crossings = paths.flatMap((path) => crossingOf(path) ?? []);
  const found = crossings.map(({ from, to, port }) =>
    portFaults(from, to, { port, use: USES.vxlan }),
  );
  const faults = (await Promise.all(found)).flat();
  const [first] = crossings;
  if (faults.length > 0 || !first) return faults;
  const network = await graph.networkOf(first.tunnel);
  return network && "encrypted" in network.options ? [encryptionGuess(first.from, first.to)] : [];
}

/** Reports a closed gossip port. Without gossip, an engine forgets the containers of the other host. */
export async function gossipFaults(own: ObservedHost, other: ObservedHost): Promise<Finding[]> {
  if (own === other) return [];
  const [first, second] = await Promise.all([own, other].map(swarmEndOf));
  if (!first || !second) return [];
  const found = ["tcp", "udp"].map((protocol) =>
    portFaultsBothWays(first, second, { port: `${protocol}/${PORTS.gossip}`, use: USES.gossip }),
  );
  return (await Promise.all(found)).flat();
}

async function swarmEndOf(host: ObservedHost): Promise<PathEnd | undefined> {
  const address = await host.session.readOrUndefined([
    "docker",
    "info",
    "--format",
    "{{.Swarm.NodeAddr}}",
  ]);
  return address && isAddress(address) ? endAt({ host, enter: [] }, address) : undefined;
}

interface Crossing {
  readonly tunnel: Hop;
  readonly from: PathEnd;
  readonly to: PathEnd;
  readonly port: string;
}

function crossingOf({ hops }: Path): Crossing | undefined {
  const tunnel = hops.find(({ device }) => device.kind === "vxlan");
  const out = hops.find(({ isTunnelled }) => isTunnelled);
  const arrival = hops.findLast(({ isTunnelled }) => isTunnelled);
  if (!tunnel || !out || arrival?.direction !== "in" || out.netns.host === arrival.netns.host)
    return undefined;
  const { source = "", destination, port } = out.flow;
  if (!arrival.netns.interfaces.some((device) => hasAddress(device, destination))) return undefined;
  return {
    tunnel,
    from: endAt(out.netns, source),
    to: endAt(arrival.netns, destination),
    port: `udp/${port}`,
  };
}

const endAt = ({ host, enter }: Pick<Netns, "host" | "enter">, address: string): PathEnd => ({
  name: host.name,
  address,
  run: (script) => host.session.runOrUndefined([...enter, "sh", "-c", script]),
});
