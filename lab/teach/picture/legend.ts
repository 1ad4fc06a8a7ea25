import { NODE_LOOKS } from "./looks.ts";
import type { Model, ModelLink } from "./model.ts";

/**
 * The kinds of links that the legend explains, because the diagram gives them no label or a label
 * that is not self-explanatory.
 */
const LINES: Readonly<
  Partial<Record<ModelLink["kind"], { readonly words: string; readonly attributes: string }>>
> = {
  veth: { words: "veth pair", attributes: "" },
  vxlan: { words: "tunnel of an overlay", attributes: ' stroke-width="2" stroke-dasharray="5,2"' },
};

const MARGIN = 14;
const ROW = 20;
const SAMPLE = 22;
/**
 * The average width of a letter in the diagram's font, used to estimate the width of a legend
 * entry.
 */
const LETTER = 6.5;

/**
 * Draws a legend for the kinds of nodes and links that occur in the model. Returns an SVG group
 * that starts at the y coordinate `top`, and the group's height.
 */
export function drawLegend(
  { nodes, links }: Model,
  top: number,
  width: number,
): { svg: string; height: number } {
  const boxes = Object.entries(NODE_LOOKS)
    .filter(([kind]) => kind !== "host" && nodes.some((node) => node.kind === kind))
    .map(([kind, { words }]) => ({
      words: words[0],
      sample: `<path class="${kind}" d="M0 0h${SAMPLE}v12h-${SAMPLE}z"/>`,
    }));
  const lines = Object.entries(LINES)
    .filter(([kind]) => links.some((link) => link.kind === kind))
    .map(([, { words, attributes }]) => ({
      words,
      sample: `<path d="M0 6h${SAMPLE}"${attributes}/>`,
    }));

  const entries: string[] = [];
  let x = MARGIN;
  let y = top;
  for (const { words, sample } of [...boxes, ...lines]) {
    const entryWidth = SAMPLE + 6 + words.length * LETTER;
    if (x > MARGIN && x + entryWidth > width) {
      x = MARGIN;
      y += ROW;
    }
    entries.push(
      `<g transform="translate(${x} ${y})">${sample}<text x="${SAMPLE + 6}" y="10">${words}</text></g>`,
    );
    x += entryWidth + MARGIN;
  }
  return {
    svg: `<g class="legend" font-size="11">\n${entries.join("\n")}\n</g>\n`,
    height: y - top + ROW,
  };
}
