import { isIPv6 } from "node:net";
import { problem, sh } from "../../../components/internal/index.ts";
import { type Netns, readIn } from "../../hosts/netns.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { socketCauses } from "./causes/sockets.ts";
import { probeTimeoutSecOf } from "./experiment.ts";
import { firstFindingsOf } from "./firstOf.ts";
import { pingProbe, tcpProbe } from "./probes.ts";
import { type Diagnosis, mergeDiagnoses, resultRow } from "./reach.ts";
import type { TargetService } from "./service.ts";

/**
 * Returns the IPv6 addresses to which the sender has a route. Programs try routable IPv6 addresses
 * before IPv4, and unroutable IPv6 addresses last.
 */
export async function routedIpv6(from: Netns, addresses: readonly string[]): Promise<string[]> {
  const routed = addresses
    .filter((each) => isIPv6(each))
    .map(async (each) => {
      const route = (await readIn(from, "ip", "-6", "route", "get", each)) ?? "";
      return / src (?!fe80)/.test(route) ? [each] : [];
    });
  return (await Promise.all(routed)).flat();
}

export function withoutIpv6({ name, kind }: Netns, target: string): Diagnosis {
  const fix =
    kind === "container"
      ? sh`give ${name} a network with --ipv6, or use a target that has IPv4`
      : undefined;
  return mergeDiagnoses({
    faults: [problem("ipv6-route", `${target} has only IPv6, and ${name} has no route to it`, fix)],
  });
}

/**
 * Probes an IPv6 address, and inspects the target's listening sockets if the connection is refused.
 * IPv6 paths are not traced hop by hop.
 */
export async function reachIpv6(
  graph: NamespaceGraph,
  from: Netns,
  address: string,
  at: Netns | undefined,
  { port, protocol }: TargetService,
): Promise<Diagnosis> {
  if (protocol === "udp") throw new ProbeError("diagnosing UDP over IPv6 is not supported");
  const probe = port === undefined ? pingProbe(address) : tcpProbe(address, port);
  const first = await probe.send(from, probeTimeoutSecOf(graph));
  const answer =
    first.result === "silence" ? await probe.send(from, 2 * probeTimeoutSecOf(graph)) : first;
  const rows = [resultRow(probe, answer)];
  if (answer.ok) return mergeDiagnoses({ rows, untested: ["large packets over IPv6"] });
  const faults = await firstFindingsOf(
    () =>
      at && answer.result === "refused" ? socketCauses(graph, from, { at, flow: probe.flow }) : [],
    () => [
      problem(
        "packet-lost",
        `${probe.label} to ${address} fails (${answer.result}); the hops of IPv6 are not traced`,
      ),
    ],
  );
  return mergeDiagnoses({ rows, faults });
}
