// This file is plain JavaScript, so that it also loads on a Node.js too old to run TypeScript.
const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);

/** The error message to print if the running Node.js is too old; otherwise undefined. */
export const nodeProblem =
  major > 22 || (major === 22 && minor >= 18)
    ? undefined
    : `dockernet needs Node.js 22.18 or newer, and the node on PATH is ${process.version}: ` +
      "install a newer one, " +
      "or run npm install, which installs a suitable Node.js, and then use npx pulumi and npx lab";
