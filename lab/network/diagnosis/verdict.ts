import { type Finding, problem } from "../../../components/internal/index.ts";
import type { Netns } from "../../hosts/netns.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { describePathEnding, flowInWords, type Path } from "../trace/path.ts";
import { traceOutsideReply } from "../trace/trace.ts";
import { lostBetweenHosts } from "./causes/betweenHosts.ts";
import { missingEngineRuleFaults, missingNatFaults } from "./causes/engineRules.ts";
import {
  blockingSettings,
  downLinks,
  ignoredPings,
  smallMtuFaults,
  wrongArpOrFdbFaults,
} from "./causes/links.ts";
import { sharedMacs } from "./causes/macs.ts";
import { isolationOnPath } from "./causes/networks.ts";
import {
  deadEnd,
  divertedFromContainer,
  forwardingOff,
  otherNatSource,
  wrongRoutes,
} from "./causes/routes.ts";
import { dropsIn, rewritingRules } from "./causes/rules.ts";
import { usedUpSourcePorts } from "./causes/sourcePorts.ts";
import { lanBehindTunnel } from "./causes/tunnels.ts";
import { wiringFaults } from "./causes/wiring.ts";
import type { TracedProbe } from "./experiment.ts";
import { firstFindingsOf } from "./firstOf.ts";
import { describeLoss } from "./loss.ts";

/**
 * Returns the cause of a failed probe. The result is never empty: if no cause is found, the finding
 * reports where the packet was lost.
 */
export function causesOfFailedProbe(
  graph: NamespaceGraph,
  from: Netns,
  to: Netns | undefined,
  tried: TracedProbe,
): Promise<Finding[]> {
  const { request, reply, loss, probe } = tried;
  const hops = [...request.hops, ...(reply?.hops ?? [])];
  const [sender] = hops;
  const drops = dropsIn(graph, tried);
  const dropped = (id: string) =>
    drops.map(({ finding }) => finding).filter((finding) => finding.id === id);
  const paths = reply ? [request, reply] : [request];
  const broken =
    paths.find(({ ending }) => ending !== "delivered" && ending !== "leaves") ??
    (reply && reply.at !== from ? reply : undefined);
  // A missing Docker MASQUERADE rule can explain the failure only if the packet leaves the hosts
  // that can be inspected, or if the reply has no route back to the sender.
  const needsNat = request.ending === "leaves" || (broken === reply && reply !== undefined);
  const router = request.hops.findLast(({ route }) => route)?.netns;
  return firstFindingsOf(
    () => (tried.answer.lacksSource ? usedUpSourcePorts(from, probe.flow) : []),
    () => dropped("firewall-rule"),
    () => (probe.size && sender ? smallMtuFaults(graph, hops, sender, probe.size) : []),
    () => isolationOnPath(graph, from, to, request, probe.flow.destination),
    async () => {
      const faults = await wiringFaults(graph, [from, to, ...hops.map(({ netns }) => netns)]);
      // If the firewall dropped the packet, the only wiring finding to keep is "cable-unplugged" (a
      // veth was detached from its bridge), because it explains the drop: the host routes the
      // packets from that veth, and none of Docker's rules for the bridge accepts them.
      return faults.filter(({ id }) => drops.length === 0 || id === "cable-unplugged");
    },
    () => downLinks(hops),
    ...paths.map((path) => () => forwardingOff(path)),
    ...drops.map((drop) => () => missingEngineRuleFaults(graph, request, drop.obstacle)),
    () => (needsNat && drops.length === 0 ? missingNatFaults(graph, request, loss) : []),
    ...paths.map((path) => () => wrongRoutes(graph, path)),
    async () => divertedFromContainer(graph, await traceOutsideReply(graph, request)),
    () => drops.map(({ finding }) => finding),
    () => (broken ? rewritingRules(request) : []),
    () =>
      broken
        ? deadEnd(graph, broken, broken === reply && reply.hops.length === 0 ? router : undefined)
        : [],
    () => lanBehindTunnel(graph, tried),
    () => sharedMacs(graph, hops, true),
    () => wrongArpOrFdbFaults(hops),
    ...(loss?.around ?? hops).map((hop) => () => blockingSettings(hop)),
    () => ignoredPings(request),
    () => lostBetweenHosts(graph, paths),
    () => (tried.answer.result === "silence" ? otherNatSource(request) : []),
    () => [problem("packet-lost", whereLost(tried))],
  );
}

/**
 * Explains why packets that are meant for the target's network namespace would be delivered
 * somewhere else.
 */
export const causesOfMisroutedPath = (
  graph: NamespaceGraph,
  from: Netns,
  to: Netns,
  path: Path,
): Promise<Finding[]> =>
  firstFindingsOf(
    () => isolationOnPath(graph, from, to, path, path.flow.destination),
    () => wiringFaults(graph, [from, to]),
    () => rewritingRules(path),
    () => wrongRoutes(graph, path),
    () => deadEnd(graph, path),
  );

function whereLost({ loss, request, answer, probe }: TracedProbe): string {
  const last = request.hops.at(-1);
  const vanishes = request.ending === "leaves" && answer.result === "silence" && !loss?.next;
  if (vanishes && last?.isTunnelled)
    return (
      `${probe.label} to ${probe.flow.destination} fails (${answer.result}): the path leaves ` +
      `${last.netns.name} as VXLAN, so firewalls must allow ${flowInWords(last.flow)}, and back`
    );
  if (request.ending === "leaves" && loss && !loss.next)
    return `${describePathEnding(request)}, and ${probe.label} fails beyond that interface (${answer.result})`;
  return loss
    ? `${describeLoss(loss)}; the cause is unknown`
    : `${probe.label} to ${probe.flow.destination} fails (${answer.result}); the cause is unknown`;
}
