import { spawnSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

// Compiles the components into dist/, for toolchain/package/prepare.js.
const sources = import.meta.dirname;
const compiled = join(sources, "..", "dist");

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

// Copy the shell scripts and the provider schema into dist/, next to the compiled modules that read
// these files.
for (const file of readdirSync(sources, { recursive: true, encoding: "utf8" })) {
  const hasCompiledFolder = existsSync(join(compiled, file, "..", "."));
  if (/\.sh$|schema\.json$/.test(file) && hasCompiledFolder)
    copyFileSync(join(sources, file), join(compiled, file));
}
// Pulumi runs provider/main.js as an executable, even where npm has not linked the file and set its
// execute bit.
chmodSync(join(compiled, "provider", "main.js"), 0o755);
// Change `.ts` to `.js` in the relative imports of the .d.ts files. tsc rewrites the extension only
// in JavaScript output, and TypeScript before 5.0 refuses imports that end in `.ts`.
for (const file of readdirSync(compiled, { recursive: true, encoding: "utf8" })) {
  if (!file.endsWith(".d.ts")) continue;
  const text = readFileSync(join(compiled, file), "utf8");
  writeFileSync(join(compiled, file), text.replaceAll(/(from "\.[^"]*)\.ts"/g, '$1.js"'));
}
