// @ts-check
import { register } from "node:module";
import { RunError } from "@pulumi/pulumi/errors.js";
import { packagesProblem } from "./packages.js";

/**
 * Loads TypeScript for Pulumi. A user's own CLI starts the node on their PATH, which may be unable
 * to run it.
 * @template Module
 * @param {() => Promise<Module>} load
 * @returns {Promise<Module>}
 */
export async function loadProgram(load) {
  try {
    if (!process.features.typescript) register("./stripTypes.js", import.meta.url);
    return await load();
  } catch (error) {
    const problem = packagesProblem(error);
    throw problem ? new RunError(problem) : error;
  }
}
