import { register } from "node:module";
import { RunError } from "@pulumi/pulumi/errors.js";
import { programNodeProblem } from "./node.js";
import { packagesProblem } from "./packages.js";

let canRunTypeScript = Boolean(process.features.typescript);

/**
 * Loads or runs TypeScript for Pulumi. A user-installed Pulumi CLI runs whichever Node.js is on
 * PATH, so this function registers a type-stripping hook if that Node.js cannot run TypeScript.
 * @template Module
 * @param {() => Promise<Module>} load
 * @returns {Promise<Module>}
 */
export async function loadProgram(load) {
  const tooOld = programNodeProblem();
  if (tooOld) throw withoutTrace(new RunError(tooOld));
  try {
    if (!canRunTypeScript) register("./stripTypes.js", import.meta.url);
    canRunTypeScript = true;
    return await load();
  } catch (error) {
    const problem = packagesProblem(error);
    if (problem) throw withoutTrace(new RunError(problem));
    throw RunError.isInstance(error) ? withoutTrace(error) : error;
  }
}

/**
 * Pulumi's SDK formats the stack trace of a refusal although it prints none, and some versions of
 * Node.js take half a minute for that (nodejs/node#64011).
 * @param {Error} error
 */
function withoutTrace(error) {
  error.stack = `RunError: ${error.message}`;
  return error;
}
