import { escapeUTF8 as html } from "entities/escape";
import { COLOURS, linkLook, NODE_LOOKS } from "./looks.ts";
import type { Model, ModelLink, ModelNode, State } from "./model.ts";
import { type Frame, pictureLayoutOf, routesOf } from "./places.ts";
import { linkLabelOf, nodeLabelOf } from "./words.ts";

/** Graphviz attributes by name. Each value is either plain text or an HTML-like label. */
type Attributes = Readonly<Record<string, string | { readonly html: string }>>;

const LINE_COLOURS: Readonly<Record<State, keyof typeof COLOURS>> = {
  up: "line",
  unknown: "line",
  down: "bad",
  missing: "pale",
  unexpected: "odd",
  undeclared: "odd",
};

/**
 * Renders the topology model in Graphviz's DOT language (https://graphviz.org/doc/info/lang.html).
 */
export function drawDot(model: Model): string {
  const { paper, endOf, alone } = pictureLayoutOf(model);
  const drawNode = (node: ModelNode) => `${quoted(node.id)} ${list(nodeAttributes(node, model))}`;
  const drawFrame = ({ host, nodes, frames }: Frame): string[] => {
    // Graphviz stacks unconnected nodes from the bottom up, so reverse the nodes to show them in
    // their original order.
    const ownNodes = nodes.map(drawNode).reverse();
    const within = [...ownNodes, ...[...frames].reverse().flatMap(drawFrame)];
    if (!host) return within;
    const hostNode = alone.has(host.id) ? [drawNode(host)] : [];
    return [
      `subgraph ${quoted(`cluster ${host.id}`)} {`,
      ...[`graph ${list(frameAttributes(host))}`, ...hostNode, ...within].map(indented),
      "}",
    ];
  };
  const drawLink = (link: ModelLink) =>
    `${quoted(endOf(link.from))} -> ${quoted(endOf(link.to))} ${list(linkAttributes(link))}`;
  const routes = routesOf(model).map(
    ([bridge, host]) => `${quoted(bridge)} -> ${quoted(host)} ${list(ROUTE)}`,
  );
  const graphAttributes: Attributes = {
    id: "topology",
    label: head(model),
    labelloc: "t",
    labeljust: "l",
    rankdir: "LR",
    ranksep: "0.7",
    nodesep: "0.18",
    pad: "0.2",
    fontname: FONT,
    fontsize: "13",
    bgcolor: "transparent",
  };
  const body = [
    `graph ${list(graphAttributes)}`,
    `node ${list({ fontname: FONT, fontsize: "11", margin: "0.12,0.06" })}`,
    `edge ${list({ fontname: FONT, fontsize: "10", arrowsize: "0.7" })}`,
    ...drawFrame(paper),
    ...model.links.map(drawLink),
    ...routes,
  ];
  return `digraph ${quoted(model.environment)} {\n${body.map(indented).join("\n")}\n}\n`;
}

/**
 * Graphviz can measure text in Verdana even if the font is not installed. Verdana is also wide, so
 * the labels still fit their boxes if the reader's system substitutes another font.
 */
const FONT = "Verdana";
const ROUTE = { class: "route", dir: "none", style: "dotted", color: COLOURS.pale[0] };

const head = ({ environment, generatedAt }: Model) => ({
  html: `<B>${html(environment)}</B>${html(generatedAt === undefined ? "" : `, as it was at ${generatedAt}`)}`,
});

function nodeAttributes(node: ModelNode, model: Model): Attributes {
  const { name, lines } = nodeLabelOf(node, model);
  const label = [`<B>${html(name)}</B>`, ...lines.map(html)]
    .map((line) => `${line}<BR ALIGN="LEFT"/>`)
    .join("");
  const [shape, style] = NODE_LOOKS[node.kind].dot;
  return {
    ...idAndClasses(node),
    shape,
    ...lineOf(node, style),
    fillcolor: fillOf(node),
    label: { html: label },
  };
}

const frameAttributes = (host: ModelNode): Attributes => ({
  ...idAndClasses(host),
  label: { html: `<B>${html([host.name, host.facts.address].filter(Boolean).join("  "))}</B>` },
  labeljust: "l",
  margin: "12",
  ...lineOf(host, "filled,rounded"),
  fillcolor: fillOf(host),
});

function linkAttributes(link: ModelLink): Attributes {
  const { dot } = linkLook(link.kind);
  const label = linkLabelOf(link);
  return {
    ...idAndClasses(link),
    ...dot,
    ...lineOf(link, dot.style),
    ...(label !== "" && { label }),
  };
}

const fillOf = ({ kind }: ModelNode): string => NODE_LOOKS[kind].fill[0];

/**
 * Returns the Graphviz attributes that give a node or link its SVG id, and its kind and state as
 * CSS classes.
 */
function idAndClasses({ id, kind, state, failed }: ModelNode | ModelLink): Attributes {
  const classes: string[] = [kind, state];
  if (failed.length > 0) classes.push("failed");
  return { id, class: classes.join(" ") };
}

/**
 * Returns the line style, colour and width for a node or link. The line shows faults: for example,
 * the line is dashed for a missing object and red after a failed check.
 */
function lineOf({ state, failed }: ModelNode | ModelLink, style: string | undefined): Attributes {
  const styles = [
    style,
    ["missing", "unexpected", "undeclared"].includes(state) ? "dashed" : undefined,
  ].filter(Boolean);
  return {
    ...(styles.length > 0 && { style: styles.join(",") }),
    color: COLOURS[failed.length > 0 ? "bad" : LINE_COLOURS[state]][0],
    ...(failed.length > 0 && { penwidth: "2" }),
  };
}

const indented = (text: string): string => text.replace(/^/gm, "  ");

function list(attributes: Attributes): string {
  const assignments = Object.entries(attributes).map(([name, value]) => {
    const text = typeof value === "string" ? quoted(value) : `<${value.html}>`;
    return `${name}=${text}`;
  });
  return `[${assignments.join(" ")}]`;
}

/**
 * Quotes a string for the DOT language. Backslashes are doubled, so that Graphviz does not expand
 * escape sequences such as `\N` in labels and ids.
 */
const quoted = (text: string): string =>
  `"${text.replaceAll("\\", "\\\\").replaceAll('"', '\\"')}"`;
