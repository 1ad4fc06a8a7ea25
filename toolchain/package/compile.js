import { spawnSync } from "node:child_process";
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { build } from "esbuild";

// Compiles the components into dist/, for prepare.js.
const root = join(import.meta.dirname, "..", "..");
const sources = join(root, "components");
const compiled = join(root, "dist");

/**
 * An esbuild plugin with which a bundled module keeps the URL that the module would have as a file
 * of its own, because modules find their scripts by that URL. Several entry points import the module
 * `dist`, so esbuild puts that module into a shared file at the top of dist/.
 * @type {import("esbuild").Plugin}
 */
const ownUrls = {
  name: "own-urls",
  setup({ onLoad, onResolve }) {
    onResolve({ filter: /^dist$/ }, () => ({ path: "dist", namespace: "url" }));
    onLoad({ filter: /^dist$/, namespace: "url" }, () => ({
      contents: "export const urlInDist = (path) => new URL(path, import.meta.url).href;",
    }));
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const text = readFileSync(path, "utf8");
      if (!text.includes("import.meta.url")) return undefined;
      const url = `urlInDist(${JSON.stringify(relative(sources, path))})`;
      const rewritten = text.replaceAll("import.meta.url", url);
      return { loader: "ts", contents: `${rewritten}\nimport { urlInDist } from "dist";` };
    });
  },
};

/**
 * Bundles the modules into a few files, which load several times faster. The files are readable, and
 * have no source maps, which the SDK would parse in every run. Returns the bundled sources.
 */
async function bundleModules() {
  const { files } = JSON.parse(readFileSync(join(sources, "tsconfig.json"), "utf8"));
  const { metafile } = await build({
    absWorkingDir: sources,
    entryPoints: files,
    outdir: compiled,
    bundle: true,
    splitting: true,
    keepNames: true,
    chunkNames: "[hash]",
    packages: "external",
    format: "esm",
    platform: "node",
    target: "node20",
    metafile: true,
    plugins: [ownUrls],
  });
  return Object.keys(metafile.inputs).filter((file) => file !== "url:dist");
}

/**
 * Copies the provider schema and the shell scripts that the modules read, and the scripts that those
 * scripts include. The scripts of components that only the labs use stay out.
 * @param {string[]} modules
 */
function copyFilesOf(modules) {
  const READ_OR_INCLUDED = /^(?! \*).*new URL\("([^"]+\.(?:sh|json))"|^\. (\.\S+)$/gm;
  const needed = new Set(modules);
  for (const file of needed) {
    if (!modules.includes(file)) cpSync(join(sources, file), join(compiled, file));
    const text = readFileSync(join(sources, file), "utf8");
    for (const [, read, included] of text.matchAll(READ_OR_INCLUDED)) {
      needed.add(join(dirname(file), read ?? included ?? ""));
    }
  }
}

function emitDeclarations() {
  const tsc = createRequire(import.meta.url).resolve("typescript/bin/tsc");
  const { status } = spawnSync(process.execPath, [tsc, "--project", sources], { stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 1);
  // tsc leaves `.ts` in the relative imports, which TypeScript before 5.0 refuses.
  const files = readdirSync(compiled, { recursive: true, encoding: "utf8" });
  for (const file of files.filter((each) => each.endsWith(".d.ts"))) {
    const text = readFileSync(join(compiled, file), "utf8");
    writeFileSync(join(compiled, file), text.replaceAll(/(from "\.[^"]*)\.ts"/g, '$1.js"'));
  }
}

// Empty dist/ first, or npm would also pack stale files from an earlier build.
rmSync(compiled, { recursive: true, force: true });
emitDeclarations();
copyFilesOf(await bundleModules());
// Pulumi runs provider/main.js as an executable, even where npm has not linked the file and set its
// execute bit.
chmodSync(join(compiled, "provider", "main.js"), 0o755);
