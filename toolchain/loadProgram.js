import { register } from "node:module";
import { RunError } from "@pulumi/pulumi/errors.js";
import { programNodeProblem } from "./node.js";
import { packagesProblem } from "./packages.js";

/**
 * Loads a TypeScript module for Pulumi. A user-installed Pulumi CLI runs whichever Node.js is on
 * PATH, so this function registers a type-stripping hook if that Node.js cannot run TypeScript.
 * @template Module
 * @param {() => Promise<Module>} load
 * @returns {Promise<Module>}
 */
export async function loadProgram(load) {
  const tooOld = programNodeProblem();
  if (tooOld) throw new RunError(tooOld);
  try {
    if (!process.features.typescript) register("./stripTypes.js", import.meta.url);
    return await load();
  } catch (error) {
    const problem = packagesProblem(error);
    throw problem ? new RunError(problem) : error;
  }
}
