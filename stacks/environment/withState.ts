import * as pulumi from "@pulumi/pulumi";
import { recordedState } from "../../components/lib/pulumi/recorded.ts";
import { displacementProblem, type StackConfig } from "../settings/displaced.ts";
import { fitToState } from "../settings/fitToState.ts";
import { renameProblem } from "../settings/renamed.ts";
import type { Config } from "../settings/resolved.ts";
import { unusedSettings } from "../settings/unused.ts";

/**
 * Completes the settings with what the state knows, and refuses those that would lose data. This
 * happens in the program, before any resource, so that it works with any Pulumi CLI and without a
 * preview.
 */
export async function withState(given: StackConfig): Promise<Config> {
  for (const warning of unusedSettings(given)) void pulumi.log.warn(warning);
  const state = await recordedState();
  const renamed = renameProblem(given.identity, state);
  refuse(renamed && `${renamed.what}: ${renamed.fix}`);
  refuse(displacementProblem(given, state));
  return fitToState(given, state);
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw new pulumi.RunError(problem);
}
