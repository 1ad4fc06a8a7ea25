import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { commandOptions } from "../internal/pulumi/commandProvider.ts";
import { construct } from "../internal/pulumi/construct.ts";
import { gated, knownLater, secretIf, wordsKnownLater } from "../internal/pulumi/gated.ts";
import { IDLE, runCountOf } from "../internal/pulumi/onDemand.ts";
import { possibleUrns } from "../internal/pulumi/sdk.ts";
import { LOCAL_SHELL } from "../internal/shell/hostShell.ts";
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

type Shell = Pick<EngineShell, "interpreter" | "environment" | "isSecret">;

export const WORKSTATION: Shell = { ...LOCAL_SHELL, environment: {}, isSecret: false };

export interface ProbeRun {
  readonly action: "probe";
  readonly shell: Shell;
  readonly script: pulumi.Input<string>;
  readonly last: ProbeRecord | undefined;
}

export type NoProbeRun =
  /** Do not rerun the probe: its last result is still valid, or the engine cannot be read. */
  | { readonly action: "keep" }
  /** The preview leaves the probe to the update, which may create or start the containers first. */
  | { readonly action: "probe later"; readonly shell: Shell; readonly isSecret?: boolean };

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
    return construct(local.Command, `${name}-probe`, {}, { ...options, ...IDLE });
  const isLater = plan.action === "probe later";
  const args = {
    ...inputsFor(plan.shell),
    // A new attempt number makes Pulumi rerun a failed probe whose script is unchanged.
    create: isLater ? knownLater<string>() : `sh -s probe ${runCountOf(plan.last) + 1}`,
    stdin: gated(isLater ? knownLater<string>(plan.isSecret) : plan.script, inputs),
    logging: "none" as const,
  };
  return construct(local.Command, `${name}-probe`, args, options);
}

/** A saved plan cannot have a secret that is unknown, so a preview names a secret shell. */
function inputsFor({ interpreter, environment, isSecret }: Shell): local.CommandArgs {
  if (pulumi.runtime.isDryRun() && !isSecret)
    return { interpreter: wordsKnownLater(interpreter), environment: knownLater() };
  return {
    interpreter: secretIf(isSecret, [...interpreter]),
    environment: secretIf(isSecret, environment),
  };
}
