import { networkOf } from "../../../components/internal/index.ts";
import { INTERFACE_LINKS } from "../../../stacks/topology/parts.ts";
import { linkLook } from "./looks.ts";
import { factOf, type Model, type ModelLink, type ModelNode } from "./model.ts";

export interface NodeLabel {
  readonly name: string;
  readonly lines: readonly string[];
}

export function nodeLabelOf(node: ModelNode, model: Model): NodeLabel {
  const ends = model.links.flatMap((link) => interfaceLines(link, node.id));
  return {
    // The name of an etcd member mostly repeats the name of its host, so the label is "etcd".
    name: node.kind === "member" ? "etcd" : node.name,
    lines: [...detailLines(node), ...ends, ...faultLinesOf(node), ...symptomOf(node)].filter(
      (line) => line !== "",
    ),
  };
}

/**
 * Returns the symptom of the running drill as label lines, wrapped to the width of a diagram node.
 * Returns no lines if the node has no symptom.
 */
function symptomOf({ live }: ModelNode): string[] {
  if (!live.symptom) return [];
  return `drill: ${live.symptom}`.match(/\S.{0,32}(?=\s|$)/g) ?? [];
}

function detailLines(node: ModelNode): string[] {
  const fact = (name: string) => factOf(node, name) ?? "";
  const { kind } = node;
  if (kind === "network") return networkLines(node);
  if (kind === "port") return ["published port"];
  if (kind === "member")
    return [
      [`member ${node.name}`, fact("role")].filter(Boolean).join(", "),
      fact("client"),
      fact("peer"),
    ];
  if (kind === "host") return [fact("address")];
  const listens = fact("listens");
  return [
    fact("service") && `service ${fact("service")}`,
    kind === "namespace"
      ? namespaceLine(node)
      : [fact("image") && `image ${fact("image")}`, fact("status")].filter(Boolean).join(", "),
    listens && `listens on ${listens}`,
    fact("published"),
  ];
}

const namespaceLine = (node: ModelNode): string =>
  node.in === undefined ? "network namespace, outside" : "network namespace";

function networkLines(node: ModelNode): string[] {
  const driver = factOf(node, "driver");
  const subnet = factOf(node, "subnet") ?? "";
  if (driver === "null") return ["no network at all"];
  if (driver === "host") return ["the host's own: routes, NAT"];
  const bridge = [factOf(node, "interface") ?? factOf(node, "parent"), factOf(node, "gateway")]
    .filter(Boolean)
    .join(" ");
  const vni = factOf(node, "vni");
  return [
    `${driver} network${node.facts.internal === undefined ? "" : ", internal"}`,
    subnet,
    bridge,
    vni ? `VXLAN network ${vni}` : "",
  ];
}

/**
 * Returns a label line with the interface name and address that a link has at the node `id`.
 * Returns no line for the link's end at a bridge, because a bridge port has no address.
 */
function interfaceLines({ from, to, kind, ...link }: ModelLink, id: string): string[] {
  if (!INTERFACE_LINKS.some((each) => each === kind)) return [];
  const fact = (name: string) => factOf({ from, to, kind, ...link }, name);
  const end = (side: "from" | "to") =>
    `${fact(`${side}Interface`) ?? ""} ${fact(`${side}Address`) ?? ""}`.trim();
  if (from === id) return [end("from")];
  return to === id && fact("toAddress") !== undefined ? [end("to")] : [];
}

export function faultLinesOf({ state, failed }: ModelNode | ModelLink): string[] {
  const states = state === "up" || state === "unknown" ? [] : [state];
  return [...states, ...failed.map((id) => `failed: ${id}`)];
}

export function linkLabelOf(link: ModelLink): string {
  const fact = (name: string) => factOf(link, name) ?? "";
  if (link.state === "undeclared") return link.state;
  if (link.kind === "veth")
    return link.facts.toAddress ? networkOf(link.facts.toAddress) : fact("toInterface");
  if (link.kind === "vxlan") return [`VXLAN ${fact("vni")}`.trim(), fact("port")].join(", ");
  if (link.kind === "publish") return fact("port");
  if (link.kind === "link") return `link ${fact("alias")}`;
  return linkLook(link.kind).along ?? "";
}

/** Describes a node or link in one line of text, for screen readers and tooltips. */
export function tooltipOf(part: ModelNode | ModelLink, model: Model): string {
  if (!("from" in part)) {
    const { name, lines } = nodeLabelOf(part, model);
    return [`${part.kind} ${name}`, ...lines].join(", ");
  }
  const nameOf = (id: string) => model.nodes.find((node) => node.id === id)?.name ?? id;
  // Sort the facts by name, as the Pulumi state does, so that the diagram is identical whether or
  // not the facts were read from the state.
  const known = Object.entries({ ...part.facts, ...part.live }).sort(([a], [b]) =>
    a < b ? -1 : 1,
  );
  const facts = known.map(([name, value]) => `${name} ${value}`);
  return [
    `${part.kind} from ${nameOf(part.from)} to ${nameOf(part.to)}`,
    ...facts,
    ...faultLinesOf(part),
  ].join(", ");
}
