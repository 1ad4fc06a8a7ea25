import type { TopologyLink, TopologyNode } from "../../../../stacks/topology/topology.ts";
import { linkLook, NODE_LOOKS } from "../../picture/looks.ts";

export const kindLabel = (kind: TopologyNode["kind"]): string => NODE_LOOKS[kind].words[0];
export const kindHeading = (kind: TopologyNode["kind"]): string => NODE_LOOKS[kind].words[1];

/** The kinds of objects, in the order in which the object list and the legend show them. */
export const NODE_KIND_ORDER = Object.keys(NODE_LOOKS) as TopologyNode["kind"][];

/**
 * Returns the phrase that describes a link from one of its ends, such as "forwards to". `outgoing`
 * is true for the end at which the link starts.
 */
export const linkPhrase = (kind: TopologyLink["kind"], outgoing: boolean): string =>
  linkLook(kind).words[outgoing ? 0 : 1];

/** The display text for the abbreviations and short words that occur in fact names. */
const DISPLAY_WORDS: Readonly<Record<string, string>> = {
  nat: "NAT rule",
  isolation: "isolation rule",
  route: "default route",
  mac: "MAC",
  mtu: "MTU",
  vni: "VNI",
  fdb: "FDB",
  url: "URL",
  id: "ID",
};

/** Converts a fact's camelCase name into a display label: `rxPackets` becomes `rx packets`. */
export const factLabel = (name: string): string =>
  name
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .split(" ")
    .map((word) => DISPLAY_WORDS[word] ?? word)
    .join(" ");

/**
 * Returns a topology link's facts as rows for the side panel. The first two rows give the
 * interface, IP address and MAC address of the link's ends: the near end, labelled `own`, and then
 * the far end, labelled `far`. The link's other facts follow.
 */
export function linkFacts(
  facts: Readonly<Record<string, string>>,
  outgoing: boolean,
  own: string,
  far: string,
): [name: string, value: string][] {
  const end = (side: string) =>
    ["Interface", "Address", "Mac"].flatMap((name) => facts[side + name] ?? []).join("  ");
  const ends: [string, string][] = [
    [own, end(outgoing ? "from" : "to")],
    [far, end(outgoing ? "to" : "from")],
  ];
  const { rxPackets, txPackets } = facts;
  // A topology link's packet counters are those of the interface where the link starts (`from`).
  const packets = `${rxPackets ?? "?"} received, ${txPackets ?? "?"} sent by ${outgoing ? own : far}`;
  const others = Object.entries(facts).filter(([name]) => !/^(from|to|rx|tx)[A-Z]/.test(name));
  const rows = ends.filter(([, value]) => value !== "");
  for (const [name, value] of others) rows.push([factLabel(name), value]);
  if (rxPackets !== undefined || txPackets !== undefined) rows.push(["packets", packets]);
  return rows;
}
