// @ts-check
import { appendFileSync, chmodSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";

const ROOT = join(import.meta.dirname, "..", "..");

/**
 * A shell script with the files that it includes.
 * @param {string} path
 * @returns {string}
 */
const scriptAt = (path) =>
  readFileSync(path, "utf8").replaceAll(/^\. (\.{1,2}\/\S+)$/gm, (_, file) =>
    scriptAt(join(dirname(path), file)),
  );

/**
 * Puts each shell script in the place of its URL, and lets the one module that reads scripts take
 * it as it is.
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
 * The licenses of bundled packages, which ask to be kept with their code.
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
    return `${folder.split("node_modules/").at(-1)}\n\n${readFileSync(join(ROOT, folder, file), "utf8")}`;
  });
  return `${texts.join("\n").replaceAll(/^/gm, "// ")}\n`;
}

/**
 * Writes the command dockernet as one file. It is CommonJS, so that Node.js 20 runs it under a name
 * without an extension.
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
  appendFileSync(
    outfile,
    licensesOf(Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs))),
  );
  chmodSync(outfile, 0o755);
}
