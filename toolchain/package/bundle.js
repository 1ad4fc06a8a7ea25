import { appendFileSync, chmodSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";

const ROOT = join(import.meta.dirname, "..", "..");

/**
 * Reads a shell script, and replaces each `. ./FILE` line with the content of that file. A file is
 * included at most once.
 * @param {string} path
 * @param {Set<string>} seen
 * @returns {string}
 */
function scriptAt(path, seen = new Set()) {
  if (seen.has(path)) return "";
  seen.add(path);
  return readFileSync(path, "utf8").replaceAll(/^\. (\.{1,2}\/\S+)$/gm, (_, file) =>
    scriptAt(join(dirname(path), file), seen),
  );
}

/**
 * An esbuild plugin that embeds the shell scripts in the bundle. The plugin replaces the URL of
 * each .sh file with the script's text. In scriptText.ts, the only module that reads scripts, the
 * plugin also replaces `readFileSync` with a function that returns its argument. The plugin finds a
 * script only if its path is a string literal.
 * @type {import("esbuild").Plugin}
 */
const inlineScripts = {
  name: "inline-scripts",
  setup({ onLoad, onResolve }) {
    onLoad({ filter: /\.ts$/ }, ({ path }) => ({
      loader: "ts",
      contents: readFileSync(path, "utf8").replaceAll(
        /new URL\("([^"]+\.sh)", import\.meta\.url\)/g,
        (_, file) => JSON.stringify(scriptAt(join(dirname(path), file))),
      ),
    }));
    onResolve({ filter: /^node:fs$/ }, ({ importer }) =>
      importer.endsWith("scriptText.ts") ? { path: "fs", namespace: "inlined" } : undefined,
    );
    onLoad({ filter: /^fs$/, namespace: "inlined" }, () => ({
      contents: "export const readFileSync = (text) => text;",
    }));
  },
};

/**
 * Returns the license texts of the bundled npm packages as a JavaScript comment. The licenses
 * require their text to be distributed with the code.
 * @param {string[]} files
 * @returns {string}
 */
function licensesOf(files) {
  const folders = new Set(
    files.flatMap((file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []),
  );
  const texts = [...folders].map((folder) => {
    const file = readdirSync(join(ROOT, folder)).find((name) => /^licen[sc]e/i.test(name));
    if (file === undefined) throw new Error(`${folder} has no license file`);
    const name = folder.split("node_modules/").at(-1);
    const license = readFileSync(join(ROOT, folder, file), "utf8");
    return `${name}\n\n${license}`;
  });
  return `${texts.join("\n").replaceAll(/^/gm, "// ")}\n`;
}

/**
 * Bundles the `dockernet` command into a single file. The bundle is CommonJS, so that Node.js 20
 * can run the file even if its name has no extension.
 * @param {string} outfile
 * @returns {Promise<void>}
 */
export async function bundle(outfile) {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: ["lab/standalone.ts"],
    outfile,
    bundle: true,
    platform: "node",
    target: "node20",
    minify: true,
    lineLimit: 200,
    metafile: true,
    banner: {
      js: '#!/usr/bin/env node\n"use strict";\nconst ownUrl = require("node:url").pathToFileURL(__filename).href;',
    },
    define: { "import.meta.url": "ownUrl", "import.meta.dirname": "__dirname" },
    plugins: [inlineScripts],
  });
  const bundledFiles = Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs));
  appendFileSync(outfile, licensesOf(bundledFiles));
  chmodSync(outfile, 0o755);
}
