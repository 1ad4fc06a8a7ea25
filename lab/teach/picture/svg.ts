import { readFileSync } from "node:fs";
import { instance } from "@viz-js/viz";
import { decodeXML } from "entities/decode";
import { escapeUTF8 } from "entities/escape";
import { drawDot } from "./dot.ts";
import { drawLegend } from "./legend.ts";
import { COLOURS, NODE_LOOKS } from "./looks.ts";
import type { Model } from "./model.ts";
import { tooltipOf } from "./words.ts";

/**
 * Returns the diagram's CSS: colour variables that follow the reader's light or dark theme, and the
 * rules from picture.css that use the variables.
 */
function style(): string {
  const variable = (name: string, [light, dark]: readonly [string, string]) =>
    `--${name}: light-dark(${light}, ${dark});`;
  const colourVariables = Object.entries(COLOURS).map(([name, colour]) => variable(name, colour));
  return [
    `svg.topology { ${colourVariables.join(" ")} }`,
    ...Object.entries(NODE_LOOKS).map(
      ([kind, { fill }]) => `.${kind} { ${variable("kind", fill)} }`,
    ),
    readFileSync(new URL("picture.css", import.meta.url), "utf8"),
  ].join("\n");
}

/** Renders the topology model as a standalone SVG file, with a legend below the diagram. */
export async function drawSvgWithLegend(model: Model): Promise<string> {
  const picture = await drawSvg(model);
  const [viewBox = "", width = "", height = ""] =
    /viewBox="[\d.]+ [\d.]+ ([\d.]+) ([\d.]+)"/.exec(picture) ?? [];
  const legend = drawLegend(model, Number(height), Number(width));
  const wholeHeight = Number(height) + legend.height;
  return picture
    .replace(/ height="[\d.]+"/, ` height="${wholeHeight}"`)
    .replace(viewBox, `viewBox="0 0 ${width} ${wholeHeight}"`)
    .replace(/<\/svg>\s*$/, `${legend.svg}</svg>\n`);
}

/**
 * Renders the topology model as a self-contained SVG diagram that follows the reader's light or
 * dark theme. The SVG element of each node and link has the id from the model, and has the kind and
 * state as CSS classes.
 */
export async function drawSvg(model: Model): Promise<string> {
  const drawn = (await instance()).renderString(drawDot(model), { format: "svg" });
  const titles = new Map(
    [...model.nodes, ...model.links].map((part) => [part.id, tooltipOf(part, model)]),
  );
  const { nodes, links, environment, generatedAt, checks } = model;
  const failed = checks.filter(({ passed }) => !passed);
  const summaryParts = [
    `${nodes.length} nodes and ${links.length} links`,
    generatedAt === undefined ? "as the settings say" : `as they were at ${generatedAt}`,
  ];
  if (failed.length > 0) {
    summaryParts.push(`failed checks: ${failed.map(({ title }) => title).join("; ")}`);
  }
  const summary = summaryParts.join(", ");
  return (
    drawn
      .replace(
        /^[\s\S]*?<svg width="([\d.]+)pt" height="([\d.]+)pt"/,
        '<svg class="topology" role="img" aria-labelledby="topology-title topology-summary" width="$1" height="$2"',
      )
      .replace(/(<svg[^>]*>)/, (start) =>
        [
          start,
          `<title id="topology-title">${escapeUTF8(`Topology of ${environment}`)}</title>`,
          `<desc id="topology-summary">${escapeUTF8(summary)}</desc>`,
          `<style>\n${style()}</style>`,
        ].join("\n"),
      )
      // Graphviz puts internal DOT names into <title> elements, which browsers show as tooltips.
      // Replace each title with a readable description.
      .replace(
        /(<g id="([^"]*)" class="[^"]*">)\s*<title>[^<]*<\/title>/g,
        (_, start: string, id: string) => {
          const title = titles.get(decodeXML(id));
          return title === undefined ? start : `${start}\n<title>${escapeUTF8(title)}</title>`;
        },
      )
  );
}
