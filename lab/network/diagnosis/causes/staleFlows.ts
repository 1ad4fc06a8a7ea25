import type { Endpoint } from "../../../../components/host/index.ts";
import { type Finding, problem, sh } from "../../../../components/internal/index.ts";
import { publishedPorts } from "../../../hosts/containers.ts";
import { socketsIn } from "../../../hosts/listeners.ts";
import { commandIn, type Netns } from "../../../hosts/netns.ts";
import { hasAddress } from "../../../hosts/observe.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import { type TrackedFlow, udpFlowsTo } from "../../../hosts/trackedFlows.ts";
import type { Path } from "../../trace/path.ts";

interface Verdict {
  readonly faults: readonly Finding[];
  readonly untested: readonly string[];
}

const inWords = ({ address, port }: Endpoint): string => `${address}:${port}`;

/**
 * Reports a conntrack entry that leads a UDP client past the container behind a published port. NAT
 * rules apply only to a flow's first packet, and a client that keeps sending keeps its entry alive.
 */
export async function judgeTrackedFlows(request: Path): Promise<Verdict> {
  const nat = request.translations.find(
    ({ netns, before, after }) => netns.kind === "host" && before.destination !== after.destination,
  );
  const { protocol, source, destination: address, port } = nat?.before ?? {};
  if (!nat || protocol !== "udp" || address === undefined || port === undefined)
    return { faults: [], untested: [] };
  const host = nat.netns;
  // Other NAT rules than Docker's may spread the flows over several receivers on purpose.
  const isPublished = request.at.containers.some((container) =>
    publishedPorts(container, protocol).some((each) => each.port === port),
  );
  const flows = isPublished ? await udpFlowsTo(host, { address, port }) : undefined;
  if (!flows) {
    const note = `tracked flows, which may lead to an old address (conntrack -L on ${host.name})`;
    return { faults: [], untested: [note] };
  }

  const hasProxy = await hasDockerProxy(host, port);
  const arrives = ({ receiver }: TrackedFlow): boolean => {
    if (receiver.address === address) return hasProxy;
    const isOfContainer = request.at.interfaces.some((each) => hasAddress(each, receiver.address));
    return isOfContainer && receiver.port === request.flow.port;
  };
  const stale = flows.filter((flow) => !arrives(flow));
  const own = stale.find(({ client }) => client.address === source);
  if (own) return { faults: [staleFlowFault(host, own, request)], untested: [] };
  const [other] = stale;
  if (!other) return { faults: [], untested: [] };
  const note =
    `other clients, such as ${other.client.address}, ` +
    `whose tracked flow leads to ${inWords(other.receiver)} (give that client as FROM)`;
  return { faults: [], untested: [note] };
}

/** True if docker-proxy forwards the packets that reach the host's port without NAT. */
async function hasDockerProxy({ host, enter }: Netns, port: number): Promise<boolean> {
  const sockets = (await ignoreProbeError(socketsIn(host.session, enter, "udp"))) ?? [];
  return sockets.some((each) => each.port === port && each.owner.startsWith("docker-proxy "));
}

function staleFlowFault(
  host: Netns,
  { client, destination, receiver }: TrackedFlow,
  { at, flow }: Path,
): Finding {
  const what =
    `a conntrack entry of ${host.name} leads the packets from ${inWords(client)} for ` +
    `${inWords(destination)} to ${inWords(receiver)}, but ${at.name} is at ${flow.destination}:${flow.port}`;
  const request = sh`--orig-dst ${destination.address} --orig-port-dst ${destination.port}`;
  const reply = sh`--reply-src ${receiver.address} --reply-port-src ${receiver.port}`;
  return problem("flow-stale", what, {
    fix: commandIn(host, sh`conntrack -D -p udp ${request} ${reply}`),
    caution: "the fix needs the package conntrack",
  });
}
