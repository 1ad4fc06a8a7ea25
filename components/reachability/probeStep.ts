import { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { commandOptions } from "../internal/pulumi/commandProvider.ts";
import { gated, knownLater, secretIf } from "../internal/pulumi/gated.ts";
import { IDLE, runCountOf } from "../internal/pulumi/onDemand.ts";
import { possibleUrns } from "../internal/pulumi/sdk.ts";
import type { EngineShell } from "../internal/shell/providerShell.ts";
import { lastRunOfChild } from "../internal/state/fromSdk.ts";
import { type ProbeRecord, probeRecordOf } from "../internal/state/records/probe.ts";

// A probe step is a command resource that only sends packets, and prints what has become of them.
// The program judges that output.

/** Looks up the step `COMPONENT<infix>-probe` in the Pulumi state. */
export async function lastProbeOf(
  component: pulumi.Resource,
  infix = "",
): Promise<ProbeRecord | undefined> {
  const step = await lastRunOfChild(await possibleUrns(component), `${infix}-probe`);
  return step && probeRecordOf(step);
}

export interface ProbeRun {
  readonly action: "probe";
  readonly shell: Pick<EngineShell, "interpreter" | "environment" | "isSecret">;
  readonly script: pulumi.Input<string>;
  readonly last: ProbeRecord | undefined;
}

export type NoProbeRun =
  /** Do not rerun the probe: its last result is still valid, or the engine cannot be read. */
  | { readonly action: "keep" }
  /** The preview leaves the probe to the update, which may create or start the containers first. */
  | { readonly action: "probe later"; readonly isSecret: SecretInputs };

/** Which inputs the update will give the step as secrets. A saved plan must know that. */
interface SecretInputs {
  readonly shell?: boolean | undefined;
  readonly script?: boolean | undefined;
}

/** Declares the step `NAME-probe`, which depends on the resources that `inputs` come from. */
export function declareProbe(
  component: pulumi.Resource,
  name: string,
  plan: ProbeRun | NoProbeRun,
  inputs?: pulumi.Input<unknown>,
  opts?: pulumi.ComponentResourceOptions,
): local.Command {
  const options = { ...commandOptions(component), parent: component, dependsOn: opts?.dependsOn };
  // Each workstation may connect to the engine differently, which changes the command's inputs.
  // Ignore the inputs while the last result is kept, so that a colleague's `pulumi up` does not
  // probe again.
  if (plan.action === "keep")
    return new local.Command(`${name}-probe`, {}, { ...options, ...IDLE });
  if (plan.action === "probe later") {
    const { shell, script } = plan.isSecret;
    const later = {
      interpreter: knownLater<string[]>(shell),
      environment: knownLater<Record<string, string>>(shell),
      create: knownLater<string>(),
      stdin: gated(knownLater<string>(script), inputs),
      logging: "none" as const,
    };
    return new local.Command(`${name}-probe`, later, options);
  }
  const { shell } = plan;
  const args = {
    interpreter: secretIf(shell.isSecret, [...shell.interpreter]),
    environment: secretIf(shell.isSecret, shell.environment),
    // A new attempt number makes Pulumi rerun a failed probe whose script is unchanged.
    create: `sh -s probe ${runCountOf(plan.last) + 1}`,
    stdin: gated(plan.script, inputs),
    logging: "none" as const,
  };
  return new local.Command(`${name}-probe`, args, options);
}
