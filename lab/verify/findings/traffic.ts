import pMap from "p-map";
import {
  distinctFindings,
  type Finding,
  hostId,
  hostOf,
  isAddress,
  nodeId,
  skipped,
} from "../../../components/internal/index.ts";
import {
  fromHost,
  hostOfSource,
  isHost,
  type Source,
  type Target,
} from "../../../stacks/checks/fields.ts";
import type { Check } from "../../../stacks/checks/kinds.ts";
import { bypassingRules } from "../../network/diagnosis/causes/rules.ts";
import { lookUp } from "../../network/diagnosis/lookup.ts";
import { reachName, reachObject } from "../../network/diagnosis/questions.ts";
import { type Diagnosis, mergeDiagnoses, notProbed, reach } from "../../network/diagnosis/reach.ts";
import { pathEndpointOf, traceBetween } from "../../network/trace/ends.ts";
import type { NamespaceGraph } from "../../network/trace/namespaceGraph.ts";
import { candidateObjectNames, type EnvironmentContext } from "./context.ts";
import { environmentNamespaceGraph } from "./inventory.ts";

// A lab's checks declare which packets must arrive. This file uses those declarations to choose the
// network probes that diagnose a failed check or an object.

const CONCURRENCY = 8;

function idOf(end: Source | Exclude<Target, { address: string }>): string {
  if (end === "host") return hostId(undefined);
  if ("host" in end) return hostId(end.host);
  if ("gateway" in end) return nodeId("network", end.gateway, end.on);
  return "container" in end
    ? nodeId("container", end.container, end.on)
    : nodeId("namespace", end.namespace, end.on);
}

interface Traffic {
  readonly from: Source;
  readonly to: Target;
  readonly port?: number;
  /**
   * The expected outcome of the traffic. `packets`: packets must arrive. `name`: only the target's
   * name must resolve. `nothing`: packets must not arrive.
   */
  readonly wants: "packets" | "name" | "nothing";
}

function trafficOf(check: Check): Traffic | undefined {
  switch (check.kind) {
    case "ping":
      return {
        from: check.from,
        to: check.to,
        wants: check.expect === "reply" ? "packets" : "nothing",
      };
    case "vxlan":
      return { from: check.from, to: check.to, wants: "packets" };
    case "http":
      // The traffic to a published port of an application belongs to the port's `answers` check.
      return check.isPublished
        ? undefined
        : { from: check.from, to: check.to, port: check.port, wants: "packets" };
    case "tcp":
      return check.expect === "closed"
        ? undefined
        : { from: check.from, to: check.to, port: check.port, wants: "packets" };
    case "counts":
      return { from: check.from ?? "host", to: check.to, port: check.port, wants: "packets" };
    case "answers": {
      if (!check.outside) return undefined;
      const { address, port } = check.outside;
      return { from: fromHost(check.on), to: { address }, port, wants: "packets" };
    }
    case "reach": {
      const to = check.name === undefined ? check.to : { address: check.name };
      return check.expect === "open"
        ? { from: check.from, to, port: check.port, wants: "packets" }
        : undefined;
    }
    case "dns":
      return check.expect === "unknown"
        ? undefined
        : { from: check.from, to: { address: check.name }, wants: "name" };
    default:
      return undefined;
  }
}

async function probeTraffic(
  graph: NamespaceGraph,
  { from: source, to, port, wants }: Traffic,
): Promise<Diagnosis> {
  const from = await pathEndpointOf(graph, idOf(source));
  if (wants === "nothing") {
    const path =
      "address" in to
        ? undefined
        : await traceBetween(graph, from, await pathEndpointOf(graph, idOf(to)));
    return mergeDiagnoses({ faults: path ? await bypassingRules(graph, path) : [] });
  }
  if (!("address" in to))
    return reachObject(graph, from, await pathEndpointOf(graph, idOf(to)), { port });
  const { address, of } = to;
  if (wants === "name") return lookUp(graph, from, address);
  if (of === undefined) return reachName(graph, from, address, { port });
  return reach(graph, from.netns, {
    address,
    port,
    netns: (await pathEndpointOf(graph, nodeId("namespace", of, to.on))).netns,
  });
}

/**
 * Diagnoses the network traffic that a check sends. If the sender or target is missing or
 * unreachable, the traffic is not probed, because that object's findings report the fault.
 */
export async function diagnoseCheck(context: EnvironmentContext, check: Check): Promise<Diagnosis> {
  const traffic = trafficOf(check);
  if (!traffic) return mergeDiagnoses();
  return probeTraffic(environmentNamespaceGraph(context), traffic).catch(notProbed);
}

/**
 * Returns the topology ids of the objects that some traffic involves: the sender, the target, and
 * the networks and published ports of both.
 */
function involvedIds(context: EnvironmentContext, { from, to, port }: Traffic): string[] {
  const { nodes, links } = context.outputs.topology;
  const isOnSender = (id: string) => isHost(from) && hostOf(id) === hostOfSource(from);
  const addressOwners = (address: string, of: string | undefined): string[] => {
    const ids: string[] = [];
    for (const { id, name, kind, facts } of nodes) {
      const isPort =
        isOnSender(id) && of === undefined && kind === "port" && facts.port === String(port);
      const hasTargetName =
        !isAddress(address) && candidateObjectNames(context, address).includes(name);
      if (isPort || name === of || hasTargetName) ids.push(id);
    }
    for (const link of links) {
      if (link.kind === "shares") {
        const listensOnPort = nodes.some(
          (each) => each.id === link.from && each.facts.listens === `${port}/tcp`,
        );
        if (isOnSender(link.from) && listensOnPort) ids.push(link.from);
        continue;
      }
      if (link.facts.fromAddress?.startsWith(`${address}/`)) ids.push(link.from);
      if (link.facts.toAddress?.startsWith(`${address}/`)) ids.push(link.to);
    }
    return ids;
  };
  const targets = "address" in to ? addressOwners(to.address, to.of) : [idOf(to)];
  const ends = [idOf(from), ...targets];
  const isPortOrNetworkLink = ({ kind, to: id }: (typeof links)[number]) =>
    kind === "publish" || id.startsWith("network:");
  const attachments = links.filter((link) => ends.includes(link.from) && isPortOrNetworkLink(link));
  return [...ends, ...attachments.map((link) => link.to)];
}

/**
 * Probes the network traffic of every check that involves the topology node `id`. Returns the
 * faults found, merged with the faults that are already known for that node (`own`).
 */
export async function withTrafficFaults(
  context: EnvironmentContext,
  id: string,
  own: readonly Finding[],
): Promise<Finding[]> {
  if (own.some(({ level }) => level === "skipped")) return [...own];
  const checks = context.outputs.checks.filter((check) => {
    const traffic = trafficOf(check);
    if (!traffic) return false;
    const ids = involvedIds(context, traffic);
    // Traffic to or from a container on a remote host also involves that host.
    return (
      ids.includes(id) ||
      ids.some((each) => hostOf(each) !== undefined && hostId(hostOf(each)) === id)
    );
  });
  const found = await pMap(checks, (check) => diagnoseCheck(context, check), {
    concurrency: CONCURRENCY,
  });
  const { faults, unsent } = mergeDiagnoses(...found);
  const all = mergeWithProbeFindings(own, faults);
  // If nothing was found but a network probe could not be sent, report the probe as skipped. An
  // empty list of findings would wrongly mean that the object is healthy.
  return all.length === 0 && unsent
    ? [skipped("not-probed", `its traffic could not be probed: ${unsent}`)]
    : all;
}

/**
 * Maps the id of a drift finding (a difference from the Pulumi state) to the ids of the probe
 * findings that the drift already explains. For example, a stopped container explains a missing
 * listener.
 */
const FOLLOWS_FROM: Readonly<Record<string, RegExp>> = {
  "container-network": /^(network|name|listener|port)-/,
  "container-name": /^(container-name|name-)/,
  "container-missing": /^(name|listener|port)-/,
  "container-stopped": /^(name|listener|port)-/,
  "hosts-file": /^name-/,
  "link-missing": /^name-/,
  "port-missing": /^(listener|port)-/,
};

/**
 * Merges the differences from the Pulumi state with the findings of network probes, so that each
 * cause is reported only once.
 */
export function mergeWithProbeFindings(
  declared: readonly Finding[],
  observed: readonly Finding[],
): Finding[] {
  const isKnown = (found: Finding) =>
    declared.some(
      ({ id, fix }) => FOLLOWS_FROM[id]?.test(found.id) || (fix !== undefined && fix === found.fix),
    );
  return distinctFindings([...declared, ...observed.filter((each) => !isKnown(each))]);
}
