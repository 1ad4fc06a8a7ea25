import { DRILLS } from "../../../lab/teach/drills/catalogue.ts";
import { shareEnvironment } from "./environment.ts";

export const SHARED_LABS = [...new Set(DRILLS.map(({ lab }) => lab))];

/**
 * The environment that the test files of the folders `overlay` share: the overlay, and the labs
 * that have drills.
 */
export const sharedEnvironment = shareEnvironment({ labs: SHARED_LABS });
