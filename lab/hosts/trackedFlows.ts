import type { Endpoint } from "../../components/host/index.ts";
import { type Netns, readIn } from "./netns.ts";

/** An entry of the kernel's connection tracking (conntrack). */
export interface TrackedFlow {
  readonly client: Endpoint;
  /** Where the client sends its packets. */
  readonly destination: Endpoint;
  /** Where the kernel delivers the packets, whatever the NAT rules say by now. */
  readonly receiver: Endpoint;
}

/** Many hosts lack the program conntrack, and some kernels lack the file. */
const LIST_UDP_FLOWS =
  'conntrack -L -p udp --orig-port-dst "$1" 2>/dev/null || sed -n "/ udp .* dport=$1 /p" /proc/net/nf_conntrack';

/** One direction of an IPv4 entry. An entry has the request's direction, then the reply's. */
const DIRECTION = /\bsrc=([\d.]+) dst=([\d.]+) sport=(\d+) dport=(\d+)/g;

function parseFlow(line: string): TrackedFlow | undefined {
  const [request, reply] = [...line.matchAll(DIRECTION)].map(
    ([, source = "", destination = "", sourcePort, port]) => ({
      from: { address: source, port: Number(sourcePort) },
      to: { address: destination, port: Number(port) },
    }),
  );
  if (!request || !reply) return undefined;
  return { client: request.from, destination: request.to, receiver: reply.from };
}

/** Lists the tracked UDP flows to a destination. Returns undefined if they cannot be read. */
export async function udpFlowsTo(
  netns: Netns,
  { address, port }: Endpoint,
): Promise<TrackedFlow[] | undefined> {
  const printed = await readIn(netns, "sh", "-c", LIST_UDP_FLOWS, "sh", String(port));
  return printed
    ?.split("\n")
    .flatMap((line) => parseFlow(line) ?? [])
    .filter(({ destination }) => destination.address === address && destination.port === port);
}
