import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

// This file is npm's `prepare` script. npm runs the script on the user's machine when installing
// dockernet from git, so the file is plain JavaScript that every supported Node.js can run.
const root = resolve(fileURLToPath(import.meta.url), "..", "..", "..");

// npm also runs `prepare` for `npx dockernet` inside a checkout. Skip the build in that case,
// because the command then runs from the sources.
if (process.env.npm_command !== "exec" || process.env.npm_config_local_prefix !== root) {
  await import("./compile.js");
  const { bundle } = await import("./bundle.js");
  await bundle(join(root, "dist", "dockernet.cjs"));
}
