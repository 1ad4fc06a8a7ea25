import { DRILLS } from "../../../lab/teach/drills/catalogue.ts";
import { shareEnvironment } from "./environment.ts";

export const SHARED_LABS = [...new Set(DRILLS.map(({ lab }) => lab))];

/**
 * Returns the environment that all test files in test/full/all-labs share. The environment builds
 * every lab that has a drill, including the overlay lab.
 */
export const sharedEnvironment = shareEnvironment({ labs: SHARED_LABS });
