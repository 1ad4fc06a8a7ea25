import { shareEnvironment } from "./environment.ts";

export const LABS = ["namespaces", "bridge", "links", "ports", "isolation", "counter"];

/**
 * Returns the environment that all test files in test/gate/single-host and test/full/single-host
 * share. The environment builds all single-host labs.
 */
export const sharedEnvironment = shareEnvironment({ labs: LABS });
