import { LAB_NAMES } from "../labs/index.ts";
import type { StackConfig } from "./displaced.ts";
import { hasPracticeNodes } from "./placement.ts";

/** A warning for each lab that has settings although it is not built. */
export function unusedSettings(config: StackConfig): string[] {
  // Practice nodes take their settings from `overlay` also if that lab is not built.
  const used = hasPracticeNodes(config) ? [...config.labs, config.nodes.lab] : config.labs;
  return LAB_NAMES.filter((lab) => config.given.includes(lab) && !used.includes(lab)).map(
    (lab) =>
      `dockernet:${lab} has no effect, because ${lab} is not in dockernet:labs; add the lab, or remove the setting`,
  );
}
