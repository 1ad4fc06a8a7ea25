import { isIPv4 } from "node:net";
import pMap from "p-map";
import { problem, sh } from "../../../components/internal/index.ts";
import type { Netns } from "../../hosts/netns.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import { diagnosePausedContainers } from "../faults/containerState.ts";
import { containersAt, hostOfContainer } from "../trace/containers.ts";
import type { PathEndpoint } from "../trace/ends.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { flowOf } from "../trace/path.ts";
import { trace } from "../trace/trace.ts";
import { ambiguousName } from "./causes/names.ts";
import { connectAdvice } from "./causes/targets.ts";
import { forwardedTraffic } from "./causes/tunnels.ts";
import { reachIpv6, routedIpv6, withoutIpv6 } from "./ipv6.ts";
import { type Diagnosis, mergeDiagnoses, reach, type Target } from "./reach.ts";
import type { TargetService } from "./service.ts";
import { diagnoseWithoutProbes } from "./unsent.ts";

/** The maximum number of addresses to probe per name, counted separately for IPv4 and IPv6. */
const MAX_ADDRESSES = 16;

/** Probes every IP address that a name resolves to, because a client may use any of them. */
export async function reachAddresses(
  graph: NamespaceGraph,
  from: PathEndpoint,
  name: string,
  addresses: readonly string[],
  service: TargetService,
): Promise<Diagnosis> {
  const { host } = from.netns;
  const four = addresses.filter((each) => isIPv4(each));
  const six =
    service.protocol === "udp" && four.length > 0 ? [] : await routedIpv6(from.netns, addresses);
  if (four.length + six.length === 0) return withoutIpv6(from.netns, name);
  const owners = await containersAt(graph, host, addresses);
  const ambiguous = ambiguousName(from, name, owners);
  if (ambiguous.length > 0) return mergeDiagnoses({ faults: ambiguous });

  const probe = async (address: string): Promise<Diagnosis> => {
    const [owner] = await containersAt(graph, host, [address]);
    const home = owner && (await hostOfContainer(graph, host, owner));
    const netns = home && (await ignoreProbeError(graph.ofContainer(home, owner)));
    // Linux sends packets for 0.0.0.0 to the loopback, so probe 127.0.0.1 instead.
    if (isIPv4(address))
      return reachTarget(graph, from.netns, {
        address: address.replace(/^0\.0\.0\.0$/, "127.0.0.1"),
        netns,
        ...service,
      });
    return mergeDiagnoses(
      await reachIpv6(graph, from.netns, address, address === "::1" ? from.netns : netns, service),
      diagnosePausedContainers(netns),
    );
  };
  const [byFour, bySix] = await Promise.all([probeAll(four, probe), probeAll(six, probe)]);
  const found =
    four.length > 0 && six.length > 0
      ? ofBothFamilies(from, name, byFour, bySix, service)
      : mergeDiagnoses(byFour, bySix);
  const restarted = owners.find(
    ({ details }) => from.container && details.started > from.container.details.started,
  );
  const cached =
    restarted && !addresses.includes(name)
      ? [
          `an old address that ${from.name} has cached, as nginx does: ` +
            `${restarted.name} started after ${from.name}`,
        ]
      : [];
  return mergeDiagnoses({ untested: cached }, found);
}

export async function reachTarget(
  graph: NamespaceGraph,
  from: Netns,
  target: Target,
): Promise<Diagnosis> {
  const found =
    target.protocol === "udp"
      ? diagnoseWithoutProbes(graph, from, await trace(graph, from, flowOf(target.address, target)))
      : reach(graph, from, target);
  const diagnosis = await found;
  const forwarded = await Promise.all(diagnosis.paths.map(forwardedTraffic));
  return mergeDiagnoses(diagnosis, diagnosePausedContainers(target.netns), {
    untested: forwarded.flat(),
  });
}

async function probeAll(
  addresses: readonly string[],
  probe: (address: string) => Promise<Diagnosis>,
): Promise<Diagnosis> {
  const all = await pMap(addresses.slice(0, MAX_ADDRESSES), probe, { concurrency: 4 });
  const shown = all.find(({ faults }) => faults.length > 0) ?? all[0];
  const untested =
    addresses.length > MAX_ADDRESSES
      ? [`${addresses.length - MAX_ADDRESSES} further addresses`]
      : [];
  return { ...mergeDiagnoses(...all, { untested }), paths: shown?.paths ?? [] };
}

/**
 * Combines the IPv4 and IPv6 diagnoses of one name. Clients try IPv6 first, and only some fall back
 * to IPv4.
 */
function ofBothFamilies(
  { netns }: PathEndpoint,
  name: string,
  four: Diagnosis,
  six: Diagnosis,
  { port }: TargetService,
): Diagnosis {
  const [ofFour] = four.faults;
  const [ofSix] = six.faults;
  if (ofFour && !ofSix)
    return mergeDiagnoses(six, {
      untested: [`clients that use only IPv4, which would fail: ${ofFour.what}`],
    });
  const both = mergeDiagnoses({ rows: six.rows }, four);
  if (ofFour || !ofSix) return both;
  // If the client runs on a host rather than in a container, an IPv6 failure is only a note and not
  // a problem: Docker often publishes ports for IPv4 only, and the usual clients (browsers and
  // curl) fall back to IPv4.
  if (netns.kind === "host")
    return mergeDiagnoses(
      { untested: [`clients that try only IPv6, which would fail: ${ofSix.what}`] },
      both,
    );
  const what =
    `${name} resolves to an IPv6 address first, and not every client ` +
    `falls back to IPv4, which works: ${ofSix.what}`;
  const fault =
    name === "localhost" && port
      ? problem("ipv6-first", what, connectAdvice(sh`127.0.0.1:${port}`))
      : { ...problem("ipv6-first", what, ofSix.fix), isPlaced: ofSix.isPlaced };
  return mergeDiagnoses(both, { faults: [fault] });
}
