import { shareEnvironment } from "./environment.ts";

export const LABS = ["namespaces", "bridge", "links", "ports", "isolation", "counter"];

/**
 * The environment that the test files of the folders `single-host` share, with all single-host
 * labs.
 */
export const sharedEnvironment = shareEnvironment({ labs: LABS });
