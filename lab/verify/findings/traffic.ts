import pMap from "p-map";
import { isAddress } from "../../../components/lib/cidr.ts";
import { hostId, hostOf, nodeId } from "../../../components/lib/util/nodeId.ts";
import {
  fromHost,
  hostOfSource,
  isHost,
  type Source,
  type Target,
} from "../../../stacks/checks/fields.ts";
import type { Check } from "../../../stacks/checks/kinds.ts";
import { distinct, type Finding, skipped } from "../../hosts/finding.ts";
import { bypassingRules } from "../../network/diagnosis/causes/rules.ts";
import { lookUp } from "../../network/diagnosis/lookup.ts";
import { reachName, reachObject } from "../../network/diagnosis/questions.ts";
import { type Diagnosis, merged, notProbed, reach } from "../../network/diagnosis/reach.ts";
import { endAt, traceBetween } from "../../network/trace/ends.ts";
import type { NamespaceGraph } from "../../network/trace/namespaceGraph.ts";
import { type EnvironmentContext, namesOf } from "./context.ts";
import { environmentNamespaceGraph } from "./inventory.ts";

// The checks of a lab say which packets must arrive, and so what to probe for a check or an object.

const AT_ONCE = 8;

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
  /** `name`: only its name must resolve. `nothing`: packets must not arrive. */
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
    case "tcp":
    case "http":
      return check.expect === "closed"
        ? undefined
        : { from: check.from, to: check.to, port: check.port, wants: "packets" };
    case "counts":
      return { from: check.from ?? "host", to: check.to, port: check.port, wants: "packets" };
    case "answers":
      return (
        check.outside && {
          from: fromHost(check.on),
          to: { address: check.outside.address },
          port: check.outside.port,
          wants: "packets",
        }
      );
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
  const from = await endAt(graph, idOf(source));
  if (wants === "nothing") {
    const path =
      "address" in to ? undefined : await traceBetween(graph, from, await endAt(graph, idOf(to)));
    return merged({ faults: path ? await bypassingRules(graph, path) : [] });
  }
  if (!("address" in to)) return reachObject(graph, from, await endAt(graph, idOf(to)), { port });
  const { address, of } = to;
  if (wants === "name") return lookUp(graph, from, address);
  if (of === undefined) return reachName(graph, from, address, { port });
  return reach(graph, from.netns, {
    address,
    port,
    netns: (await endAt(graph, nodeId("namespace", of, to.on))).netns,
  });
}

/** Probes what a check sends. An end that is missing or out of reach has findings of its own. */
export async function diagnoseCheck(context: EnvironmentContext, check: Check): Promise<Diagnosis> {
  const traffic = trafficOf(check);
  if (!traffic) return merged();
  return probeTraffic(environmentNamespaceGraph(context), traffic).catch(notProbed);
}

/** The ids of the objects that traffic concerns: its ends, and their networks and ports. */
function concerned(context: EnvironmentContext, { from, to, port }: Traffic): string[] {
  const { nodes, links } = context.outputs.topology;
  const isOnSender = (id: string) => isHost(from) && hostOf(id) === hostOfSource(from);
  const owners = (address: string, of: string | undefined) => [
    ...nodes.flatMap(({ id, name, kind, facts }) => {
      const isPort =
        isOnSender(id) && of === undefined && kind === "port" && facts.port === String(port);
      return isPort ||
        name === of ||
        (!isAddress(address) && namesOf(context, address).includes(name))
        ? id
        : [];
    }),
    ...links.flatMap(({ facts, kind, ...ends }) => {
      if (kind === "shares")
        return isOnSender(ends.from) &&
          nodes.some((each) => each.id === ends.from && each.facts.listens === `${port}/tcp`)
          ? ends.from
          : [];
      return (["from", "to"] as const).flatMap((side) =>
        facts[`${side}Address`]?.startsWith(`${address}/`) ? ends[side] : [],
      );
    }),
  ];
  const ends = [idOf(from), ...("address" in to ? owners(to.address, to.of) : [idOf(to)])];
  const isPart = ({ kind, to: id }: (typeof links)[number]) =>
    kind === "publish" || id.startsWith("network:");
  return [
    ...ends,
    ...links.flatMap((link) => (ends.includes(link.from) && isPart(link) ? link.to : [])),
  ];
}

/** An object's own faults, and those of the traffic that its lab expects it to take part in. */
export async function withTrafficFaults(
  context: EnvironmentContext,
  id: string,
  own: readonly Finding[],
): Promise<Finding[]> {
  if (own.some(({ level }) => level === "skipped")) return [...own];
  const checks = context.outputs.checks.filter((check) => {
    const traffic = trafficOf(check);
    if (!traffic) return false;
    const ids = concerned(context, traffic);
    // What passes between the containers of other hosts also passes those hosts.
    return (
      ids.includes(id) ||
      ids.some((each) => hostOf(each) !== undefined && hostId(hostOf(each)) === id)
    );
  });
  const found = await pMap(checks, (check) => diagnoseCheck(context, check), {
    concurrency: AT_ONCE,
  });
  const { faults, unsent } = merged(...found);
  const all = withObserved(own, faults);
  // Without a finding, the object would count as healthy.
  return all.length === 0 && unsent
    ? [skipped("not-probed", `its traffic could not be probed: ${unsent}`)]
    : all;
}

/**
 * Findings of probes that a difference from the state already explains, by the id of that
 * difference.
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

/** Joins the differences from the state with what probes have found, each cause once. */
export function withObserved(
  declared: readonly Finding[],
  observed: readonly Finding[],
): Finding[] {
  const isKnown = (found: Finding) =>
    declared.some(
      ({ id, fix }) => FOLLOWS_FROM[id]?.test(found.id) || (fix !== undefined && fix === found.fix),
    );
  return distinct([...declared, ...observed.filter((each) => !isKnown(each))]);
}
