import { shareEnvironment } from "./environment.ts";

/**
 * Returns the environment that all test files in test/gate/overlay and test/full/overlay share. The
 * drift tests need the two labs beside the overlay. Each further lab would slow every preview.
 */
export const sharedEnvironment = shareEnvironment({ labs: ["namespaces", "links", "overlay"] });
