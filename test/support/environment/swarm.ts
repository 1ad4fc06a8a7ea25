import { shareEnvironment } from "./environment.ts";

/** The environment that the test files of the folders `swarm` share. */
export const sharedEnvironment = shareEnvironment({ labs: ["swarm"] });
