import { LAB_NAMES } from "../labs/index.ts";
import type { StackConfig } from "./displaced.ts";
import { hasPracticeNodes } from "./placement.ts";

/** Returns a warning for each lab that the user has configured but has not listed in `labs`. */
export function unusedSettings(config: StackConfig): string[] {
  // The practice nodes use the settings of the lab `overlay` even if that lab is not built, so
  // don't warn about those settings.
  const used = hasPracticeNodes(config) ? [...config.labs, config.nodes.lab] : config.labs;
  return LAB_NAMES.filter((lab) => config.given.includes(lab) && !used.includes(lab)).map(
    (lab) =>
      `dockernet:${lab} has no effect, because ${lab} is not in dockernet:labs; add the lab, or remove the setting`,
  );
}
