import {
  type Finding,
  markAsDeliberate,
  problem,
  withoutPrefix,
} from "../../../components/internal/index.ts";
import type { Netns } from "../../hosts/netns.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { diagnosePausedContainers } from "../faults/containerState.ts";
import { isMisrouted } from "../trace/ends.ts";
import { firewallTraversalsOf, obstaclesIn } from "../trace/firewall.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { describePathEnding, interfacePhrase, type Path } from "../trace/path.ts";
import { natTargetOf, publicationOn } from "../trace/published.ts";
import { proxiedFlow, trace, traceOutsideReply, traceReply } from "../trace/trace.ts";
import { divertedPortFaults } from "./causes/divertedPorts.ts";
import { missingEngineRuleFaults } from "./causes/engineRules.ts";
import { downLinks } from "./causes/links.ts";
import { isolationOnPath } from "./causes/networks.ts";
import { deadEnd, divertedFromContainer, forwardingOff, wrongRoutes } from "./causes/routes.ts";
import { describeFirewallDrop } from "./causes/rules.ts";
import { socketCauses } from "./causes/sockets.ts";
import { judgeTrackedFlows } from "./causes/staleFlows.ts";
import { wiringFaults } from "./causes/wiring.ts";
import { bypassTunnelAdvice } from "./exposingFixes.ts";
import { firstFindingsOf } from "./firstOf.ts";
import { type Diagnosis, mergeDiagnoses } from "./reach.ts";

/**
 * Diagnoses a path from routes, firewall rules and sockets, without sending packets. Used for UDP,
 * where a probe would prove nothing, and for a client on another machine, from which no probe can
 * be sent. `from` is undefined for a client on another machine.
 */
export async function diagnoseWithoutProbes(
  graph: NamespaceGraph,
  from: Netns | undefined,
  request: Path,
): Promise<Diagnosis> {
  if (request.at.inode === undefined) throw new ProbeError("only root can list firewall rules");
  const to = request.ending === "delivered" ? request.at : undefined;
  const reply = to && (await traceReply(graph, request));
  const paths = reply ? [request, reply] : [request];
  const obstacles = await obstaclesIn([
    ...firewallTraversalsOf(request),
    ...firewallTraversalsOf(reply, true),
  ]);
  const obstacle = obstacles.find(({ isCertain }) => isCertain);
  const isOut = !from && reply?.hops.some(({ device }) => device === request.hops[0]?.device);
  const publication = await publicationOn(graph, request);
  const meant = natTargetOf(publication);
  const isDeadEnd = ({ ending }: Path) => ending !== "delivered" && ending !== "leaves";
  const broken =
    meant && isMisrouted(request, meant) ? request : (isOut ? [request] : paths).find(isDeadEnd);
  const faults = await firstFindingsOf(
    () => divertedPortFaults(request, publication),
    () =>
      from && (obstacle || broken)
        ? isolationOnPath(graph, from, to, request, request.flow.destination)
        : [],
    () => (broken ? wiringFaults(graph, [from, to, meant]) : []),
    () => downLinks(request.hops),
    () => forwardingOff(request),
    () => divertedFromContainer(graph, request),
    async () => divertedFromContainer(graph, reply ?? (await traceOutsideReply(graph, request))),
    () => (obstacle ? missingEngineRuleFaults(graph, request, obstacle) : []),
    () => (to && request.flow.port !== undefined ? socketCauses(graph, from, request) : []),
    () => (obstacle ? [describeFirewallDrop(graph, obstacle).finding] : []),
    () => (broken ? wrongRoutes(graph, broken) : []),
    () => (broken ? deadEnd(graph, broken) : []),
    () => (!from && reply && !isOut ? [strayReply(request, reply)] : []),
    () => diagnosePausedContainers(publication?.netns).faults,
  );
  const untested = [
    ...obstacles.map(
      ({ rule, base }) =>
        `whether ${rule?.text ?? `the policy of ${base.table} ${base.name}`} drops the packet`,
    ),
    ...(to ? [] : [`the rest of the way: ${describePathEnding(request)}`]),
    "real packets from the sender, which has sent none",
  ];
  const proxied = faults.length === 0 ? await proxiedFlow(request) : undefined;
  const rest = proxied
    ? await diagnoseWithoutProbes(graph, request.at, await trace(graph, request.at, proxied.flow))
    : {};
  const tracked = faults.length === 0 ? await judgeTrackedFlows(request) : {};
  return mergeDiagnoses({ paths: [request], faults, untested }, tracked, rest);
}

/**
 * Reports replies that leave by a different interface than the request arrived on, typically
 * because of a VPN's default route. The client rejects such replies, because their source address
 * has changed.
 */
function strayReply(request: Path, { hops }: Path): Finding {
  const exit = hops.find(
    ({ route, device }) => route && !request.hops.some((each) => each.device === device),
  );
  const what =
    `replies to ${request.flow.source} do not go back the way that ` +
    `the request came${exit ? `: they leave by ${interfacePhrase(exit)}` : ""}`;
  const entry = request.hops.findLast(({ route }) => route)?.device.addresses[0];
  const arrival = request.hops.at(-1);
  if (!exit || exit.netns !== arrival?.netns || entry === undefined)
    return problem("route-asymmetric", what);
  const route = {
    destination: exit.flow.destination,
    gateway: withoutPrefix(entry),
    device: arrival.device.name,
    table: exit.route?.table,
  };
  return markAsDeliberate(problem("route-asymmetric", what, bypassTunnelAdvice(exit, route)));
}
