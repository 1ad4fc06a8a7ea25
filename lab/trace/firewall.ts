import { reachIn } from "../observe/firewall/reach.ts";
import { firewallIn } from "../observe/firewall/read.ts";
import type { Chain, Rule } from "../observe/firewall/rules.ts";
import type { Packets } from "../observe/firewall/ways.ts";
import type { Netns } from "../observe/netns.ts";
import { type Flow, type Hop, type Path, visitsOf } from "./path.ts";

/** A packet's visit to a namespace, as its firewall sees it. */
export interface Passage {
  readonly netns: Netns;
  readonly hops: readonly Hop[];
  readonly hooks: readonly string[];
  readonly packets: Packets;
  /** As the filter sees it: after destination NAT, before source NAT. */
  readonly flow: Flow;
}

export function passagesOf(path: Path | undefined, isReply = false): Passage[] {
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
    const both = (field: keyof Flow) => [...new Set([first, last].map(({ flow }) => String(flow[field] ?? 0)))];
    const packets = {
      ...{ source: both("source"), destination: both("destination"), protocol: both("protocol"), port: both("port") },
      in: [enters ? (first.device.master ?? first.device.name) : ""],
      out: [leaves ? (last.device.master ?? last.device.name) : ""],
      state: [isReply && !first.isTunnelled ? "established" : "new"],
    };
    return { netns: first.netns, hops, hooks, packets, flow: { ...last.flow, source: first.flow.source } };
  });
}

/** Tables below IP see the ports of a bridge. */
export const packetsAt = ({ table }: Chain, { packets, hops }: Passage): Packets =>
  /^(bridge|netdev) /.test(table)
    ? { ...packets, in: [hops[0]?.device.name ?? ""], out: [hops.at(-1)?.device.name ?? ""] }
    : packets;

export const stops = ({ target }: Rule): boolean => target === "DROP" || target === "REJECT";

/** The first rule on a path that is certain to drop the packet, and the hop before it. Used when no probe is sent. */
export async function certainDrop(
  path: Path,
): Promise<{ readonly rule: Rule; readonly after: Hop | undefined } | undefined> {
  for (const passage of passagesOf(path)) {
    const firewall = await firewallIn(passage.netns);
    const reaches = firewall?.chains
      .filter(({ hook = "" }) => passage.hooks.includes(hook))
      .map((base) => reachIn(firewall, base, packetsAt(base, passage)));
    for (const { rules, isOpenEnded } of reaches ?? []) {
      const rule = [...rules].findLast(stops);
      if (rule && !isOpenEnded && ![...rules].some(({ target }) => target === "ACCEPT"))
        return { rule, after: passage.hops[0] };
    }
  }
  return undefined;
}
