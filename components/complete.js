import { chmodSync, copyFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

// Completes what the compiler writes to dist/, after `prepare` has run it. In plain JavaScript, for every Node.js that the
// package supports: npm runs it on the user's machine when it installs the package from git.
const [sources, compiled] = ["components", "dist"];

// Scripts and the schema, which the modules beside them read.
for (const file of readdirSync(sources, { recursive: true, encoding: "utf8" })) {
  const beside = existsSync(join(compiled, file, "..", "."));
  if (/\.sh$|schema\.json$/.test(file) && beside) copyFileSync(join(sources, file), join(compiled, file));
}
// Pulumi starts it as a program, also where npm has not linked it.
chmodSync(join(compiled, "provider", "main.js"), 0o755);
// The compiler rewrites these imports in JavaScript only, and compilers before 5.0 refuse them.
for (const file of readdirSync(compiled, { recursive: true, encoding: "utf8" })) {
  if (!file.endsWith(".d.ts")) continue;
  const text = readFileSync(join(compiled, file), "utf8");
  writeFileSync(join(compiled, file), text.replaceAll(/(from "\.[^"]*)\.ts"/g, '$1.js"'));
}
