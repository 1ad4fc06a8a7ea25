import * as pulumi from "@pulumi/pulumi";
import { recordedState } from "../../components/lib/recorded.ts";
import { displacementProblem, reliesOnDefaults, type StackConfig } from "../settings/displaced.ts";

/** Stops the program before default settings delete anything. It is in the program so that it works with any Pulumi CLI. */
export async function refuseDisplacement(config: StackConfig): Promise<void> {
  if (!reliesOnDefaults(config)) return;
  const problem = displacementProblem(config, await recordedState());
  if (problem !== undefined) throw new pulumi.RunError(problem);
}
