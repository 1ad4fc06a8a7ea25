import type { EngineSetting } from "../../../components/lib/util/dockerNames.ts";
import { describedLab, LAB_NAMES } from "../../../stacks/labs/index.ts";

/** The settings with which checks of a lab fail; none for a lab that this release does not have. */
export const settingsThatSpoil = (lab: string): EngineSetting[] =>
  LAB_NAMES.filter((each) => each === lab).flatMap(
    (each) => describedLab(each).needs.spoiledBy ?? [],
  );
