import { escapeUTF8 as html } from "entities/escape";
import { COLOURS, linkLook, NODE_LOOKS } from "./looks.ts";
import type { Model, ModelLink, ModelNode, State } from "./model.ts";
import { type Frame, placesOf, routesOf } from "./places.ts";
import { alongLink, wordsOf } from "./words.ts";

/** Attributes as text, or as an HTML-like label. */
type Attributes = Readonly<Record<string, string | { readonly html: string }>>;

const LINES: Readonly<Record<State, keyof typeof COLOURS>> = {
  up: "line",
  unknown: "line",
  down: "bad",
  missing: "pale",
  unexpected: "odd",
  undeclared: "odd",
};

/** Draws the model in the DOT language of Graphviz (https://graphviz.org/doc/info/lang.html). */
export function drawDot(model: Model): string {
  const { paper, endOf, alone } = placesOf(model);
  const drawNode = (node: ModelNode) => `${quoted(node.id)} ${list(nodeAttributes(node, model))}`;
  const drawFrame = ({ host, nodes, frames }: Frame): string[] => {
    // Graphviz stacks unordered nodes from the bottom up.
    const own = nodes.map(drawNode).reverse();
    const within = [...own, ...[...frames].reverse().flatMap(drawFrame)];
    if (!host) return within;
    const memberState = alone.has(host.id) ? [drawNode(host)] : [];
    return [
      `subgraph ${quoted(`cluster ${host.id}`)} {`,
      ...[`graph ${list(frameAttributes(host))}`, ...memberState, ...within].map(indented),
      "}",
    ];
  };
  const drawLink = (link: ModelLink) =>
    `${quoted(endOf(link.from))} -> ${quoted(endOf(link.to))} ${list(linkAttributes(link))}`;
  const routes = routesOf(model).map(
    ([bridge, host]) => `${quoted(bridge)} -> ${quoted(host)} ${list(ROUTE)}`,
  );
  const body = [
    `graph ${list({ id: "topology", label: head(model), labelloc: "t", labeljust: "l", rankdir: "LR", ranksep: "0.7", nodesep: "0.18", pad: "0.2", fontname: FONT, fontsize: "13", bgcolor: "transparent" })}`,
    `node ${list({ fontname: FONT, fontsize: "11", margin: "0.12,0.06" })}`,
    `edge ${list({ fontname: FONT, fontsize: "10", arrowsize: "0.7" })}`,
    ...drawFrame(paper),
    ...model.links.map(drawLink),
    ...routes,
  ];
  return `digraph ${quoted(model.environment)} {\n${body.map(indented).join("\n")}\n}\n`;
}

/**
 * A wide font that Graphviz can measure without having it, so labels also fit in the font that the
 * reader's system substitutes.
 */
const FONT = "Verdana";
const ROUTE = { class: "route", dir: "none", style: "dotted", color: COLOURS.pale[0] };

const head = ({ environment, generatedAt }: Model) => ({
  html: `<B>${html(environment)}</B>${html(generatedAt === undefined ? "" : `, as it was at ${generatedAt}`)}`,
});

function nodeAttributes(node: ModelNode, model: Model): Attributes {
  const { name, lines } = wordsOf(node, model);
  const label = [`<B>${html(name)}</B>`, ...lines.map(html)]
    .map((line) => `${line}<BR ALIGN="LEFT"/>`)
    .join("");
  const [shape, style] = NODE_LOOKS[node.kind].dot;
  return {
    ...common(node),
    shape,
    ...lineOf(node, style),
    fillcolor: fillOf(node),
    label: { html: label },
  };
}

const frameAttributes = (host: ModelNode): Attributes => ({
  ...common(host),
  label: { html: `<B>${html([host.name, host.facts.address].filter(Boolean).join("  "))}</B>` },
  labeljust: "l",
  margin: "12",
  ...lineOf(host, "filled,rounded"),
  fillcolor: fillOf(host),
});

function linkAttributes(link: ModelLink): Attributes {
  const { dot } = linkLook(link.kind);
  const label = alongLink(link);
  return { ...common(link), ...dot, ...lineOf(link, dot.style), ...(label !== "" && { label }) };
}

const fillOf = ({ kind }: ModelNode): string => NODE_LOOKS[kind].fill[0];

/** Its id, and its kind and state as CSS classes. */
const common = ({ id, kind, state, failed }: ModelNode | ModelLink): Attributes => ({
  id,
  class: [kind, state, ...(failed.length > 0 ? ["failed"] : [])].join(" "),
});

/** The line of an element, which shows its faults. */
function lineOf({ state, failed }: ModelNode | ModelLink, style: string | undefined): Attributes {
  const styles = [
    style,
    ["missing", "unexpected", "undeclared"].includes(state) ? "dashed" : undefined,
  ].filter(Boolean);
  return {
    ...(styles.length > 0 && { style: styles.join(",") }),
    color: COLOURS[failed.length > 0 ? "bad" : LINES[state]][0],
    ...(failed.length > 0 && { penwidth: "2" }),
  };
}

const indented = (text: string): string => text.replace(/^/gm, "  ");

const list = (attributes: Attributes): string =>
  `[${Object.entries(attributes)
    .map(
      ([name, value]) => `${name}=${typeof value === "string" ? quoted(value) : `<${value.html}>`}`,
    )
    .join(" ")}]`;

/**
 * A quoted string. The second backslash keeps escape sequences of labels and ids, such as `\N`,
 * literal.
 */
const quoted = (text: string): string =>
  `"${text.replaceAll("\\", "\\\\").replaceAll('"', '\\"')}"`;
