import { COLOURS, linkLook, NODE_LOOKS } from "./looks.ts";
import type { Model, ModelLink, ModelNode, State } from "./model.ts";
import { type Frame, pictureLayoutOf, routesOf } from "./places.ts";
import { linkLabelOf, nodeLabelOf } from "./words.ts";

/**
 * The Mermaid style for each kind of fault. The styles change only the outline, so that they work
 * on both light and dark pages.
 */
const CLASSES: Readonly<Record<Exclude<State, "up" | "unknown"> | "failed", string>> = {
  down: `stroke:${COLOURS.bad[0]},stroke-width:2px`,
  failed: `stroke:${COLOURS.bad[0]},stroke-width:3px`,
  missing: `stroke:${COLOURS.pale[0]},stroke-dasharray:4`,
  unexpected: `stroke:${COLOURS.odd[0]},stroke-dasharray:4`,
  undeclared: `stroke:${COLOURS.odd[0]},stroke-dasharray:4`,
};

/**
 * Renders the topology model as a Mermaid flowchart, which GitHub and GitLab display in Markdown
 * (https://mermaid.js.org/syntax/flowchart.html).
 */
export function drawMermaid(model: Model): string {
  const { paper, endOf, alone } = pictureLayoutOf(model);
  // Number the nodes instead of using the model's ids, because a Mermaid id cannot contain
  // punctuation or begin with a Mermaid keyword.
  const names = new Map(model.nodes.map(({ id }, index) => [id, `n${index}`]));
  const nameOf = (id: string) => names.get(id) ?? "";
  const drawNode = (node: ModelNode) => {
    const [open, close] = NODE_LOOKS[node.kind].mermaid;
    const { name, lines } = nodeLabelOf(node, model);
    const label = [`<b>${escaped(name)}</b>`, ...lines.map(escaped)].join("<br/>");
    return `${nameOf(node.id)}${open}"${label}"${close}`;
  };
  const drawFrame = ({ host, nodes, frames }: Frame): string[] => {
    const within = [...nodes.map(drawNode), ...frames.flatMap(drawFrame)];
    if (!host) return within;
    const hostNode = alone.has(host.id) ? [drawNode(host)] : [];
    const head = `subgraph ${nameOf(host.id)}f["${escaped(host.name)}"]`;
    return [head, ...[...hostNode, ...within].map((line) => `  ${line}`), "end"];
  };
  const drawLink = (link: ModelLink) => {
    const words = linkLabelOf(link);
    const { mermaid } = linkLook(link.kind);
    const arrow = words === "" ? mermaid : `${mermaid}|"${escaped(words)}"|`;
    return join(endOf(link.from), arrow, endOf(link.to));
  };
  const join = (from: string, arrow: string, to: string) =>
    `${nameOf(from)} ${arrow} ${nameOf(to)}`;
  const classes: string[] = [];
  for (const [name, style] of Object.entries(CLASSES)) {
    const marked = model.nodes.filter(
      ({ state, failed }) => (failed.length > 0 ? "failed" : state) === name,
    );
    if (marked.length === 0) continue;
    const markedIds = marked.map(({ id }) => nameOf(id)).join();
    classes.push(`classDef ${name} ${style}`, `class ${markedIds} ${name}`);
  }
  const brokenLinkIndexes: number[] = [];
  for (const [index, { state, failed }] of model.links.entries()) {
    if (failed.length > 0 || state === "down") brokenLinkIndexes.push(index);
  }
  const body = [
    ...drawFrame(paper),
    ...model.links.map(drawLink),
    ...routesOf(model).map(([bridge, host]) => join(bridge, "-.-", host)),
    ...classes,
  ];
  if (brokenLinkIndexes.length > 0)
    body.push(`linkStyle ${brokenLinkIndexes.join()} ${CLASSES.failed}`);
  return `flowchart LR\n${body.map((line) => `  ${line}`).join("\n")}\n`;
}

/**
 * Escapes the text of a label. Characters that Mermaid or Markdown might interpret are replaced
 * with entity codes.
 */
const escaped = (text: string): string =>
  text.replace(/[^\p{L}\p{N} .,:/@_-]/gu, (letter) => `#${letter.codePointAt(0)};`);
