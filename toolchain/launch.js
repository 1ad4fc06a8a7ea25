// @ts-check
import { nodeProblem } from "./node.js";
import { packagesProblem } from "./packages.js";

/**
 * Starts a command that is written in TypeScript, or says why this Node.js or the installed
 * packages cannot.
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
  // printable.ts cannot be used here: this Node.js may be unable to load TypeScript.
  console.error(`error: ${problem.replace(/(?!\n)\p{Cc}/gu, " ")}`);
  process.exit(2);
}
