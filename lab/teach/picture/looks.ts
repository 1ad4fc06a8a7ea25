import type { PARENT_DRIVERS } from "../../../components/internal/index.ts";
import type { TopologyLink, TopologyNode } from "../../../stacks/topology/topology.ts";

type Colour = readonly [light: string, dark: string];

/** The diagram's background, text and line colours, each for the light and the dark theme. */
export const COLOURS = {
  paper: ["#f6f8fa", "#161b22"],
  ink: ["#1f2328", "#e6edf3"],
  line: ["#57606a", "#9198a1"],
  /** The colour of missing objects, and of the dotted lines that show routes. */
  pale: ["#8c959f", "#656c76"],
  /** The colour of objects that are down or have a failed check. */
  bad: ["#cf222e", "#ff7b72"],
  /** The colour of objects that exist but are not declared in the settings. */
  odd: ["#bc4c00", "#ffa657"],
} as const satisfies Record<string, Colour>;

interface NodeLook {
  readonly words: readonly [one: string, many: string];
  readonly fill: Colour;
  /** The node's shape and style in Graphviz's DOT language. */
  readonly dot: readonly [shape: string, style: string];
  /**
   * The brackets around the node's label in Mermaid, where the brackets select the node's shape.
   */
  readonly mermaid: readonly [open: string, close: string];
}

/**
 * The display name and style of each kind of topology node. Lists and legends show the kinds in
 * this order.
 */
export const NODE_LOOKS: Readonly<Record<TopologyNode["kind"], NodeLook>> = {
  container: {
    words: ["container", "Containers"],
    fill: ["#ddf4ff", "#0c2d4a"],
    dot: ["box", "filled,rounded"],
    mermaid: ["(", ")"],
  },
  namespace: {
    words: ["network namespace", "Network namespaces"],
    fill: ["#fbefff", "#2f1f4d"],
    dot: ["box", "filled,rounded"],
    mermaid: ["(", ")"],
  },
  network: {
    words: ["network", "Networks"],
    fill: ["#dafbe1", "#0f3a22"],
    dot: ["box", "filled"],
    mermaid: ["[", "]"],
  },
  port: {
    words: ["published port", "Published ports"],
    fill: ["#fff8c5", "#3d2f00"],
    dot: ["cds", "filled"],
    mermaid: ["[/", "/]"],
  },
  member: {
    words: ["etcd member", "etcd members"],
    fill: ["#ffeff7", "#42152d"],
    dot: ["cylinder", "filled"],
    mermaid: ["[(", ")]"],
  },
  host: {
    words: ["host", "Hosts"],
    fill: COLOURS.paper,
    dot: ["box", "filled"],
    mermaid: ["[", "]"],
  },
};

interface LinkLook {
  /**
   * Two phrases that describe the link: one for the node where the link starts, and one for the
   * node where the link ends.
   */
  readonly words: readonly [from: string, to: string];
  /**
   * The link's Graphviz attributes. With `constraint: false`, the link does not affect the columns
   * in which Graphviz places the nodes.
   */
  readonly dot: Readonly<Record<string, string>>;
  readonly mermaid: string;
  /**
   * The text that the diagram writes along every link of this kind.
   * @default - none
   */
  readonly along?: string;
}

const onParent = (driver: string): LinkLook => ({
  words: [`${driver} interface to`, `${driver} interface of`],
  dot: { dir: "none", style: "dashed" },
  mermaid: "-.-",
  along: driver,
});

const OTHER_LINKS = {
  veth: { words: ["veth pair to", "veth pair to"], dot: { dir: "none" }, mermaid: "---" },
  shares: {
    words: ["has the network namespace of", "shares its network namespace with"],
    dot: { dir: "none", penwidth: "2" },
    mermaid: "===",
    along: "shares",
  },
  attached: {
    words: ["is on the network", "has the container"],
    dot: { dir: "none", style: "dotted" },
    mermaid: "-.-",
  },
  publish: { words: ["forwards to", "is published as"], dot: {}, mermaid: "-->" },
  vxlan: {
    words: ["VXLAN tunnel to", "VXLAN tunnel to"],
    dot: { dir: "none", style: "dashed", penwidth: "2", constraint: "false" },
    mermaid: "-.-",
  },
  peer: {
    words: ["etcd peer of", "etcd peer of"],
    dot: { dir: "none", style: "dashed", constraint: "false" },
    mermaid: "-.-",
    along: "etcd",
  },
  store: {
    words: ["keeps its networks in", "keeps the networks of"],
    dot: { style: "dotted" },
    mermaid: "-.->",
    along: "store",
  },
  link: {
    words: ["legacy link to", "legacy link from"],
    dot: { style: "dashed", constraint: "false" },
    mermaid: "-.->",
  },
} as const satisfies Record<
  Exclude<TopologyLink["kind"], (typeof PARENT_DRIVERS)[number]>,
  LinkLook
>;

export const linkLook = (kind: TopologyLink["kind"]): LinkLook =>
  kind in OTHER_LINKS ? OTHER_LINKS[kind as keyof typeof OTHER_LINKS] : onParent(kind);
