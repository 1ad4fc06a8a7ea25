import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { logInfo } from "../../internal/pulumi/log.ts";
import { connection, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { hasCode, type ScriptRun, valuesOf } from "../../internal/state/scriptRun.ts";
import { stripControlCharacters } from "../../internal/util/controlCharacters.ts";
import type { Change } from "./change.ts";
import type { Command } from "./command.ts";
import { type DriftAssessment, isDrift } from "./drift.ts";
import type { Step } from "./step.ts";

/** Returns undefined outside of a preview, and for a script that the preview leaves alone. */
export async function plannedOperationOf(
  { lastRun }: Step,
  command: Command,
): Promise<Change["operation"] | undefined> {
  if (!connection() || !pulumi.runtime.isDryRun()) return undefined;
  const [stdout, echo] = await Promise.all([command.stdout, command.delete].map(valueIfKnown));
  // The provider echoes the inputs, unless `--target` skips the step.
  if (stdout !== undefined || echo === undefined) return undefined;
  const last = await lastRun;
  if (!last) return "create";
  return (await isReplaced(last, command)) ? "replace" : "update";
}

/** The official provider makes up an id in a preview, so only the triggers reveal a replacement. */
export async function isReplaced(last: ScriptRun, command: Command): Promise<boolean> {
  if ((await valueIfKnown(command.id)) === undefined) return true;
  return !isDeepStrictEqual((await valueIfKnown(command.triggers)) ?? [], last.triggers ?? []);
}

/** Logs what a planned operation will do, if the script's component can tell. */
export async function announceChange(
  step: Step,
  operation: Change["operation"],
  assessment: DriftAssessment,
  command: Command,
): Promise<void> {
  const { describeChange } = step.args;
  if (!describeChange) return;
  const lines = await describeChange(await changeOf(step, operation, assessment));
  for (const line of lines) await logInfo(stripControlCharacters(line), command);
}

async function changeOf(
  { lastRun, variables, code }: Step,
  operation: Change["operation"],
  { answer }: DriftAssessment,
): Promise<Change> {
  const last = await lastRun;
  const recorded = last ? valuesOf(last) : [];
  const before = Object.fromEntries(recorded.map(({ variable, value }) => [variable, value]));
  // An old release has not listed its secrets, so any former value may have been secret.
  const secret = recorded
    .filter(({ wasSecret }) => wasSecret !== false)
    .map((each) => each.variable);
  const after: Record<string, string> = {};
  const unknown: string[] = [];
  for (const [variable, input] of Object.entries(variables)) {
    const value = await valueIfKnown(input);
    after[variable] = value ?? before[variable] ?? "";
    if (value === undefined) unknown.push(variable);
    if (await pulumi.isSecret(pulumi.output(input))) secret.push(variable);
  }
  const hasNewCode = last !== undefined && !hasCode(last, code);
  return { operation, before, after, unknown, secret, hasNewCode, isRepair: isDrift(answer) };
}
