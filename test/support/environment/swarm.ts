import { shareEnvironment } from "./environment.ts";

/** Returns the environment that all test files in test/gate/swarm and test/full/swarm share. */
export const sharedEnvironment = shareEnvironment({ labs: ["swarm"] });
