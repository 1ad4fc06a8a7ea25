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

// npm would also pack what an earlier build has left.
rmSync(compiled, { recursive: true, force: true });
const tsc = createRequire(import.meta.url).resolve("typescript/bin/tsc");
// Declarations keep their comments for editors. The JavaScript needs none, because its source maps
// have the sources.
for (const options of [
  ["--emitDeclarationOnly"],
  ["--declaration", "false", "--removeComments", "--noCheck"],
]) {
  const { status } = spawnSync(process.execPath, [tsc, "--project", sources, ...options], {
    stdio: "inherit",
  });
  if (status !== 0) process.exit(status ?? 1);
}

// Scripts and the schema, which the modules beside them read.
for (const file of readdirSync(sources, { recursive: true, encoding: "utf8" })) {
  const beside = existsSync(join(compiled, file, "..", "."));
  if (/\.sh$|schema\.json$/.test(file) && beside)
    copyFileSync(join(sources, file), join(compiled, file));
}
// Pulumi starts it as a program, also where npm has not linked it.
chmodSync(join(compiled, "provider", "main.js"), 0o755);
// The compiler rewrites these imports in JavaScript only, and compilers before 5.0 refuse them.
for (const file of readdirSync(compiled, { recursive: true, encoding: "utf8" })) {
  if (!file.endsWith(".d.ts")) continue;
  const text = readFileSync(join(compiled, file), "utf8");
  writeFileSync(join(compiled, file), text.replaceAll(/(from "\.[^"]*)\.ts"/g, '$1.js"'));
}
