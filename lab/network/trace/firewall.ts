import { DOCKER_ZONE, ownerOfDrop } from "../../hosts/firewall/managers.ts";
import { reachIn } from "../../hosts/firewall/reach.ts";
import { firewallIn } from "../../hosts/firewall/read.ts";
import type { Chain, Firewall, Rule } from "../../hosts/firewall/rules.ts";
import type { PacketProperties } from "../../hosts/firewall/ways.ts";
import type { Netns } from "../../hosts/netns.ts";
import { packetsOf } from "./nat.ts";
import { type Flow, type Hop, type Path, visitsOf } from "./path.ts";

/** A packet's visit to a namespace, as its firewall sees it. */
export interface FirewallTraversal {
  readonly netns: Netns;
  readonly hops: readonly Hop[];
  readonly hooks: readonly string[];
  readonly packets: PacketProperties;
  readonly isReply: boolean;
  /** As the filter sees it: after destination NAT, before source NAT. */
  readonly flow: Flow;
}

export function firewallTraversalsOf(
  path: Path | undefined,
  isWayBack = false,
): FirewallTraversal[] {
  return visitsOf(path?.hops ?? []).flatMap((hops) => {
    const [first, last] = [hops[0], hops.at(-1)];
    if (!first || !last) return [];
    const isLoopback = first.device.name === "lo";
    const [enters, leaves] = [first.direction === "in" || isLoopback, last.direction === "out"];
    const own = [...(enters ? ["input"] : []), ...(leaves ? ["output"] : [])];
    const hooks = [
      ...(enters ? ["ingress", "prerouting"] : []),
      ...(enters && leaves && !isLoopback ? ["forward"] : own),
      ...(leaves ? ["postrouting", "egress"] : []),
    ];
    const both = (field: keyof Flow) => [
      ...new Set([first, last].map(({ flow }) => String(flow[field] ?? 0))),
    ];
    const isReply = isWayBack && !first.isTunnelled;
    const isTranslated = both(isReply ? "source" : "destination").length > 1;
    const packets = {
      source: both("source"),
      destination: both("destination"),
      protocol: both("protocol"),
      port: both("port"),
      in: [enters ? (first.device.master ?? first.device.name) : ""],
      out: [leaves ? (last.device.master ?? last.device.name) : ""],
      state: [`${isReply ? "established" : "new"}${isTranslated ? " dnat" : ""}`],
      direction: [isReply ? "reply" : "original"],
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

/** Tables below IP see the ports of a bridge. */
export const packetsAt = (
  { table }: Chain,
  { packets, hops }: FirewallTraversal,
): PacketProperties =>
  /^(bridge|netdev) /.test(table)
    ? { ...packets, in: [hops[0]?.device.name ?? ""], out: [hops.at(-1)?.device.name ?? ""] }
    : packets;

export const stops = ({ target }: Rule): boolean => target === "DROP" || target === "REJECT";

/** The priority of destination NAT. */
const DNAT = -100;

/** The packet as one chain sees it. */
export const flowAt = (
  { hook, prio = DNAT }: Chain,
  { hops: [first], flow }: FirewallTraversal,
): Flow =>
  first && (hook === "ingress" || (hook === "prerouting" && prio <= DNAT)) ? first.flow : flow;

/** A rule that stops a packet, or else the policy of a chain. */
export interface BlockingRule {
  readonly passage: FirewallTraversal;
  readonly firewall: Firewall;
  readonly base: Chain;
  readonly rule?: Rule | undefined;
}

/**
 * The bridge from which firewalld forwards nothing, because the bridge is in another zone than
 * Docker's.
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
 * What may stop a packet, by the rules alone. It is not certain if a rule has conditions that
 * cannot be evaluated.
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
        const { rules, isOpenEnded } = reachIn(firewall, base, {
          ...packetsAt(base, passage),
          ...packetsOf({ ...flow, port: flow.port ?? 0 }),
        });
        const mayPass = [...rules].some(({ target }) => target === "ACCEPT");
        if (isOpenEnded && base.policy === "DROP")
          return { passage, firewall, base, isCertain: !mayPass };
        const rule = [...rules].findLast(stops);
        return rule ? { passage, firewall, base, rule, isCertain: !mayPass && !isOpenEnded } : [];
      });
  });
  return (await Promise.all(found)).flat();
}

/** The first rule on a path that is certain to drop the packet, and the hop before it. */
export async function certainDrop(
  path: Path,
): Promise<{ readonly rule: Rule; readonly after: Hop | undefined } | undefined> {
  const found = (await obstaclesIn(firewallTraversalsOf(path))).find(
    ({ rule, isCertain }) => rule && isCertain,
  );
  return found?.rule && { rule: found.rule, after: found.passage.hops[0] };
}
