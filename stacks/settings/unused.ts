import { LAB_NAMES } from "../labs/index.ts";
import type { StackConfig } from "./displaced.ts";
import { hasPracticeNodes } from "./placement.ts";

/** Returns a warning for each lab that the user has configured but has not listed in `labs`. */
export function unusedSettings(config: StackConfig): string[] {
  // Unless the lab `swarm` is built, the practice nodes take their settings from the lab `overlay`,
  // even if `overlay` is not built. Don't warn that those settings are unused.
  const used = hasPracticeNodes(config) ? [...config.labs, config.nodes.lab] : config.labs;
  return LAB_NAMES.filter((lab) => config.given.includes(lab) && !used.includes(lab)).map(
    (lab) =>
      `dockernet:${lab} has no effect, because ${lab} is not in dockernet:labs; add the lab, or remove the setting`,
  );
}
