import { nodeProblem } from "./node.js";
import { packagesProblem } from "./packages.js";

/**
 * Starts a command that is written in TypeScript. Prints an error and exits if Node.js is too old,
 * or if the command fails to load while npm packages are missing or outdated.
 * @param {() => Promise<unknown>} load
 * @returns {Promise<void>}
 */
export async function launch(load) {
  if (nodeProblem) refuse(nodeProblem);
  await load().catch((error) => {
    const problem = packagesProblem(error);
    if (problem) refuse(problem);
    throw error;
  });
}

/**
 * @param {string} problem
 * @returns {never}
 */
function refuse(problem) {
  // Strip control characters here instead of importing the helper in printable.ts, because this
  // code must also run on a Node.js that cannot load TypeScript.
  console.error(`error: ${problem.replace(/(?!\n)\p{Cc}/gu, " ")}`);
  process.exit(2);
}
