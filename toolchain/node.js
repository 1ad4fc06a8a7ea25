// This file is plain JavaScript, so that it also loads on a Node.js too old to run TypeScript.
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);

/** The error message to print if the running Node.js is too old; otherwise undefined. */
export const nodeProblem =
  major > 22 || (major === 22 && minor >= 18)
    ? undefined
    : `dockernet needs Node.js 22.18 or newer, and the node on PATH is ${process.version}: ` +
      "install a newer one, " +
      "or run npm install, which installs a suitable Node.js, and then use npx pulumi and npx lab";

/**
 * Returns an error message if the running Node.js is too old for the Pulumi program, as that of
 * Ubuntu 24.04 is. A user's own Pulumi CLI starts the Node.js on PATH instead of the checkout's.
 * @returns {string | undefined}
 */
export function programNodeProblem() {
  if (major > 20 || (major === 20 && minor >= 19)) return undefined;
  const problem = `the program needs Node.js 20.19 or newer, and the node on PATH is ${process.version}`;
  const packaged = new URL(
    `../node_modules/node-${process.platform}-${process.arch}/bin`,
    import.meta.url,
  );
  if (!existsSync(packaged)) return `${problem}: install a newer Node.js`;
  const quoted = `'${fileURLToPath(packaged).replaceAll("'", "'\\''")}'`;
  return `${problem}. To use the checkout's Node.js, run: export PATH=${quoted}:$PATH`;
}
