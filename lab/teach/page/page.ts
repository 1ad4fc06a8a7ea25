import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { escapeUTF8 } from "entities/escape";
import { filterModelToLabs, type Model } from "../picture/model.ts";
import { drawSvg } from "../picture/svg.ts";
import type { PageData } from "./browser/view.ts";

/** The entry point of the script that runs in the browser on the topology page. */
const CODE = fileURLToPath(new URL("browser/main.ts", import.meta.url));
const STYLES = ["page.css", "list.css", "canvas.css", "panel.css", "print.css"];

/**
 * Renders the topology model as an interactive page: a single HTML file that makes no network
 * requests. All values from the model are escaped, so the browser never interprets them as HTML.
 */
export async function drawPage(
  model: Model,
  played?: PageData["played"],
  paths?: PageData["paths"],
): Promise<string> {
  const picture = await drawSvg(model);
  const style = STYLES.map(read).join("");
  const script = await bundle(CODE);
  const labs = [...new Set(model.nodes.flatMap(({ lab }) => lab ?? []))];
  const data: PageData = {
    model,
    played,
    paths,
    labs: Object.fromEntries(
      labs.map((lab) => [lab, filterModelToLabs(model, [lab]).nodes.map(({ id }) => id)]),
    ),
  };
  const pictureStyles = [...picture.matchAll(/<style>([^<]*)<\/style>/g)].map(
    ([, text = ""]) => text,
  );
  const styles = [style, ...pictureStyles];
  const policy = [
    "default-src 'none'",
    `script-src ${hash(script)}`,
    `style-src ${styles.map(hash).join(" ")}`,
    "base-uri 'none'",
    "form-action 'none'",
  ].join("; ");
  const parts: Readonly<Record<string, string>> = {
    policy: `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    title: `<title>${escapeUTF8(model.environment)}: topology</title>`,
    style: `<style>${style}</style>`,
    heading: `<h1>${escapeUTF8(model.environment)}</h1>`,
    when:
      model.generatedAt === undefined
        ? "as the settings say"
        : `as seen at ${escapeUTF8(readable(model.generatedAt))}`,
    picture,
    // Escape `<`, so that text in the JSON cannot close the script element or be parsed as HTML.
    data: `<script type="application/json" id="data">${JSON.stringify(data).replaceAll("<", "\\u003c")}</script>`,
    script: `<script>${script}</script>`,
  };
  return read("page.html").replace(/<!-- (\w+) -->/g, (_, name: string) => parts[name] ?? "");
}

async function bundle(entry: string): Promise<string> {
  // Import esbuild only when a page is built, so that the other `lab` commands start without it.
  const { buildSync } = await import("esbuild");
  const { outputFiles } = buildSync({
    entryPoints: [entry],
    bundle: true,
    // The entry files of components/ also have modules for Node.js, which the bundle leaves out.
    external: ["node:*"],
    logOverride: { "empty-import-meta": "silent" },
    format: "iife",
    target: "es2023",
    minify: true,
    charset: "utf8",
    write: false,
  });
  return outputFiles.map(({ text }) => text).join("");
}

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), "utf8");

/**
 * Returns the Content Security Policy hash that allows an inline script or style with this text
 * (CSP Level 3, section 2.3.1).
 */
const hash = (text: string): string =>
  `'sha256-${createHash("sha256").update(text).digest("base64")}'`;

const readable = (time: string): string => time.replace("T", " ").replace(/(\.\d+)?Z$/, " UTC");
