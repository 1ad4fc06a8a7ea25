import {
  type Chain,
  DOCKER_ZONE,
  type Firewall,
  ownerOfDrop,
  type PacketProperties,
  type Rule,
  reachableRulesIn,
} from "../../../components/host/index.ts";
import { withoutPrefix } from "../../../components/internal/index.ts";
import { firewallIn } from "../../hosts/firewall/read.ts";
import type { Netns } from "../../hosts/netns.ts";
import { DNAT_PRIORITY, packetsOf } from "./nat.ts";
import { type Flow, type Hop, type Path, visitsOf } from "./path.ts";

/**
 * One pass of a packet through a network namespace, with the netfilter hooks and packet properties
 * that the namespace's firewall sees.
 */
export interface FirewallTraversal {
  readonly netns: Netns;
  readonly hops: readonly Hop[];
  readonly hooks: readonly string[];
  readonly packets: PacketProperties;
  readonly isReply: boolean;
  /** The packet as filter rules see it: after destination NAT and before source NAT. */
  readonly flow: Flow;
}

export function firewallTraversalsOf(
  path: Path | undefined,
  isWayBack = false,
): FirewallTraversal[] {
  return visitsOf(path?.hops ?? []).flatMap((hops) => {
    const first = hops[0];
    const last = hops.at(-1);
    if (!first || !last) return [];
    const isLoopback = first.device.name === "lo";
    const enters = first.direction === "in" || isLoopback;
    const leaves = last.direction === "out";
    const hooks: string[] = [];
    if (enters) hooks.push("ingress", "prerouting");
    if (enters && leaves && !isLoopback) {
      hooks.push("forward");
    } else {
      if (enters) hooks.push("input");
      if (leaves) hooks.push("output");
    }
    if (leaves) hooks.push("postrouting", "egress");
    const both = (field: keyof Flow) => [
      ...new Set([first, last].map(({ flow }) => String(flow[field] ?? 0))),
    ];
    const isReply = isWayBack && !first.isTunnelled;
    const isTranslated = both(isReply ? "source" : "destination").length > 1;
    const arrival = first.netns.interfaces.find(
      ({ name }) => name === (first.device.master ?? first.device.name),
    );
    const hasDestination = arrival?.addresses.map(withoutPrefix).includes(first.flow.destination);
    const bridge = first.device.master;
    const isBridged = enters && leaves && bridge !== undefined && bridge === last.device.master;
    const packets = {
      source: both("source"),
      destination: both("destination"),
      destinationInterface: [hasDestination ? "in" : "other"],
      protocol: both("protocol"),
      port: both("port"),
      in: [enters ? (first.device.master ?? first.device.name) : ""],
      out: [leaves ? (last.device.master ?? last.device.name) : ""],
      state: [`${isReply ? "established" : "new"}${isTranslated ? " dnat" : ""}`],
      direction: [isReply ? "reply" : "original"],
      forwarding: [isBridged ? "bridged" : "routed"],
      originalDestination: isReply ? undefined : [first.flow.destination],
      originalPort: isReply || !enters ? undefined : [String(first.flow.port ?? 0)],
    };
    return {
      netns: first.netns,
      hops,
      hooks,
      packets,
      isReply,
      flow: { ...last.flow, source: first.flow.source },
    };
  });
}

/**
 * Returns the packet properties that a chain can match on. Chains in bridge and netdev tables see
 * the bridge port as the interface, while IP chains see the bridge.
 */
export const packetsAt = (
  { table }: Chain,
  { packets, hops }: FirewallTraversal,
): PacketProperties =>
  /^(bridge|netdev) /.test(table)
    ? { ...packets, in: [hops[0]?.device.name ?? ""], out: [hops.at(-1)?.device.name ?? ""] }
    : packets;

export const isDropOrReject = ({ target }: Rule): boolean =>
  target === "DROP" || target === "REJECT";

/**
 * Returns the packet's addresses as a chain sees them. Chains that run before destination NAT see
 * the original destination.
 */
export const flowAt = (
  { hook, prio = DNAT_PRIORITY }: Chain,
  { hops: [first], flow }: FirewallTraversal,
): Flow =>
  first && (hook === "ingress" || (hook === "prerouting" && prio <= DNAT_PRIORITY))
    ? first.flow
    : flow;

/**
 * The firewall rule that stops a packet. If `rule` is undefined, the policy of the chain `base`
 * stops the packet.
 */
export interface BlockingRule {
  readonly passage: FirewallTraversal;
  readonly firewall: Firewall;
  readonly base: Chain;
  readonly rule?: Rule | undefined;
}

/**
 * If firewalld refused to forward a packet because the packet's bridge is not in the `docker` zone,
 * returns that bridge's hop on the path. Returns undefined if the drop has another cause.
 */
export function bridgeOutsideDockerZone({
  passage,
  firewall,
  base,
  rule,
}: BlockingRule): Hop | undefined {
  const { manager, scope = "" } = ownerOfDrop(firewall, base, rule) ?? {};
  const isByZone =
    manager === "firewalld" && scope !== DOCKER_ZONE && !scope.startsWith("--policy=");
  if (!isByZone || base.hook !== "forward" || passage.isReply) return undefined;
  const { hops, packets } = passage;
  return hops.find(({ device }) => device.kind === "bridge" && packets.in?.includes(device.name));
}

/**
 * Returns the rules and chain policies that may stop a packet, judged from the rule set without
 * sending anything. `isCertain` is false if the outcome depends on conditions that cannot be
 * evaluated.
 */
export async function obstaclesIn(
  passages: readonly FirewallTraversal[],
): Promise<(BlockingRule & { readonly isCertain: boolean })[]> {
  const found = passages.map(async (passage) => {
    const firewall = await firewallIn(passage.netns);
    if (!firewall) return [];
    return firewall.chains
      .filter(({ hook = "" }) => passage.hooks.includes(hook))
      .flatMap((base) => {
        const flow = flowAt(base, passage);
        const { rules, isOpenEnded } = reachableRulesIn(firewall, base, {
          ...packetsAt(base, passage),
          ...packetsOf({ ...flow, port: flow.port ?? 0 }),
        });
        const mayPass = [...rules].some(({ target }) => target === "ACCEPT");
        if (isOpenEnded && base.policy === "DROP")
          return { passage, firewall, base, isCertain: !mayPass };
        const rule = [...rules].findLast(isDropOrReject);
        return rule ? { passage, firewall, base, rule, isCertain: !mayPass && !isOpenEnded } : [];
      });
  });
  return (await Promise.all(found)).flat();
}

/**
 * Returns the first firewall rule on a path that is certain to drop the packet, and the last hop
 * before that rule.
 */
export async function certainDrop(
  path: Path,
): Promise<{ readonly rule: Rule; readonly after: Hop | undefined } | undefined> {
  const found = (await obstaclesIn(firewallTraversalsOf(path))).find(
    ({ rule, isCertain }) => rule && isCertain,
  );
  return found?.rule && { rule: found.rule, after: found.passage.hops[0] };
}
