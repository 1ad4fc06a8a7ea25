// Plain JavaScript, so that it can report a Node.js that is too old to run TypeScript.
const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);

/** An error message if this Node.js is too old, else undefined. */
export const nodeProblem =
  major > 22 || (major === 22 && minor >= 18)
    ? undefined
    : `dockernet needs Node.js 22.18 or newer, and the node on PATH is ${process.version}: install a newer one, ` +
      "or use npx pulumi and npx lab after npm install, which installs one";
