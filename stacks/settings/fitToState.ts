import { RunError } from "@pulumi/pulumi/errors.js";
import type { StoredResource } from "../../components/internal/index.ts";
import { withApplication } from "./application.ts";
import { downgradeProblem } from "./downgrade.ts";
import { swarmCounterProblem } from "./hitCounters.ts";
import { withKnownHosts } from "./knownHosts.ts";
import { withRecordedImages } from "./recordedImages.ts";
import type { Config } from "./resolved.ts";

/**
 * Completes the settings with values recorded in the Pulumi state, and throws a RunError for a
 * change that would lose data. The Pulumi program and `lab doctor` both call this function, so
 * `lab doctor` reports the same changes that `up` would refuse.
 */
export function fitToState(given: Config, state: readonly StoredResource[]): Config {
  const config = withKnownHosts(withRecordedImages(given, state), state);
  const problem = downgradeProblem(config, state) ?? swarmCounterProblem(config, state);
  if (problem !== undefined) throw new RunError(problem);
  return withApplication(config, state);
}
