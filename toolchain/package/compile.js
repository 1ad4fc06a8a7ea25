import { spawnSync } from "node:child_process";
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

// Compiles the components into dist/, for prepare.js.
const root = join(import.meta.dirname, "..", "..");
const sources = join(root, "components");
const compiled = join(root, "dist");

/** @param {string} suffix */
const filesEndingIn = (suffix) =>
  readdirSync(compiled, { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(suffix),
  );

// Empty dist/ first, or npm would also pack stale files from an earlier build.
rmSync(compiled, { recursive: true, force: true });
const tsc = createRequire(import.meta.url).resolve("typescript/bin/tsc");
// Compile twice. The .d.ts files keep their comments, which editors show. The JavaScript is emitted
// without comments, because the source maps contain the original sources.
for (const options of [
  ["--emitDeclarationOnly"],
  ["--declaration", "false", "--removeComments", "--noCheck"],
]) {
  const { status } = spawnSync(process.execPath, [tsc, "--project", sources, ...options], {
    stdio: "inherit",
  });
  if (status !== 0) process.exit(status ?? 1);
}

// Copy the provider schema and the shell scripts that the compiled modules read, and the scripts
// that those scripts include. The scripts of components that only the labs use stay out.
const READ_OR_INCLUDED = /new URL\("([^"]+\.(?:sh|json))"|^\. (\.\S+)$/gm;
const needed = new Set(filesEndingIn(".js"));
for (const file of needed) {
  if (!file.endsWith(".js")) cpSync(join(sources, file), join(compiled, file));
  const text = readFileSync(join(compiled, file), "utf8");
  for (const [, read, included] of text.matchAll(READ_OR_INCLUDED)) {
    needed.add(join(dirname(file), read ?? included ?? ""));
  }
}
// Pulumi runs provider/main.js as an executable, even where npm has not linked the file and set its
// execute bit.
chmodSync(join(compiled, "provider", "main.js"), 0o755);
// Change `.ts` to `.js` in the relative imports of the .d.ts files. tsc rewrites the extension only
// in JavaScript output, and TypeScript before 5.0 refuses imports that end in `.ts`.
for (const file of filesEndingIn(".d.ts")) {
  const text = readFileSync(join(compiled, file), "utf8");
  writeFileSync(join(compiled, file), text.replaceAll(/(from "\.[^"]*)\.ts"/g, '$1.js"'));
}
