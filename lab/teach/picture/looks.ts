import type { PARENT_DRIVERS } from "../../../components/lib/util/dockerNames.ts";
import type { TopologyLink, TopologyNode } from "../../../stacks/topology/topology.ts";

type Colour = readonly [light: string, dark: string];

/** The colours of lines and texts. */
export const COLOURS = {
  paper: ["#f6f8fa", "#161b22"],
  ink: ["#1f2328", "#e6edf3"],
  line: ["#57606a", "#9198a1"],
  /** What is missing, and routes. */
  pale: ["#8c959f", "#656c76"],
  /** What is down or failed. */
  bad: ["#cf222e", "#ff7b72"],
  /** What is unexpected or undeclared. */
  odd: ["#bc4c00", "#ffa657"],
} as const satisfies Record<string, Colour>;

interface NodeLook {
  readonly words: readonly [one: string, many: string];
  readonly fill: Colour;
  /** Shape and style in DOT. */
  readonly dot: readonly [shape: string, style: string];
  /** Brackets around the label in Mermaid, which select the shape. */
  readonly mermaid: readonly [open: string, close: string];
}

/** The name and style of each kind of node, in list order. */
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
  /** As seen from the node it starts at and from the node it leads to. */
  readonly words: readonly [from: string, to: string];
  /** DOT attributes; `constraint: false` keeps a link out of the ranking of nodes. */
  readonly dot: Readonly<Record<string, string>>;
  /** Arrow in Mermaid. */
  readonly mermaid: string;
  /**
   * Label of every link of this kind.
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
