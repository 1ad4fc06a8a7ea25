import type { EngineSetting } from "../../../components/internal/index.ts";
import { describedLab, LAB_NAMES } from "../../../stacks/labs/index.ts";

/**
 * Returns the Docker engine settings that make a lab's checks fail if changed from their defaults.
 * Returns an empty list for a lab that this release does not know.
 */
export const engineSettingsThatBreakLab = (lab: string): EngineSetting[] =>
  LAB_NAMES.filter((each) => each === lab).flatMap(
    (each) => describedLab(each).needs.spoiledBy ?? [],
  );
