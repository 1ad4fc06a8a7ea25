import * as pulumi from "@pulumi/pulumi";
import { logInfo, logWarning, recordedState } from "../../components/forLabs.ts";
import { chosenOrigin } from "../../toolchain/environment.ts";
import { lostSettingsProblem, type StackConfig } from "../settings/displaced.ts";
import { fitToState } from "../settings/fitToState.ts";
import { usesLocalEngine } from "../settings/hostNeeds.ts";
import { renameProblem } from "../settings/renamed.ts";
import type { Config } from "../settings/resolved.ts";
import { unusedSettings } from "../settings/unused.ts";

const NO_ORIGIN =
  "images come from Docker Hub, since DOCKERNET_IMAGES is not set; if no registry is reachable, " +
  "npm run setup builds them from Debian packages";

/**
 * Completes the settings with values recorded in the Pulumi state, and throws if the settings would
 * lose data. The program runs these guards before it declares any resource, so the guards work with
 * any Pulumi CLI, even when the preview is skipped.
 */
export async function withState(given: StackConfig): Promise<Config> {
  for (const warning of unusedSettings(given)) void logWarning(warning);
  if (chosenOrigin() === undefined && usesLocalEngine(given)) void logInfo(NO_ORIGIN);
  const state = await recordedState();
  const renamed = renameProblem(given.identity, state);
  refuse(renamed && `${renamed.what}: ${renamed.fix}`);
  refuse(lostSettingsProblem(given, state));
  return fitToState(given, state);
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw new pulumi.RunError(problem);
}
