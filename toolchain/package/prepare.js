import { join, resolve } from "node:path";

// The script `prepare`. In plain JavaScript, for every Node.js that the package supports: npm runs
// it on the user's machine when it installs the package from git.
const root = resolve(import.meta.dirname, "..", "..");

// npm also runs it for `npx dockernet` in a checkout, which uses the sources.
if (process.env.npm_command !== "exec" || process.env.npm_config_local_prefix !== root) {
  await import("../../components/compile.js");
  const { bundle } = await import("./bundle.js");
  await bundle(join(root, "dist", "dockernet.cjs"));
}
