import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { storedAs } from "../../internal/state/fromSdk.ts";
import { LOCAL_COMMAND, REMOTE_COMMAND } from "../../internal/state/resource.ts";
import { hasValue, type ScriptRun, scriptRunOf } from "../../internal/state/scriptRun.ts";
import type { Host } from "../machines/host.ts";

export type Variables = Readonly<Record<string, pulumi.Input<string>>>;

/** Returns the name of a script's command resource: `NAME@HOST` on a named host, otherwise `NAME`. */
export const resourceNameOf = (name: string, host: Host): string =>
  host.kind === "ssh" && host.name !== undefined ? `${name}@${host.name}` : name;

export async function lastRunOf(
  name: string,
  host: Host,
  parent?: pulumi.Resource,
): Promise<ScriptRun | undefined> {
  const type = host.kind === "local" ? LOCAL_COMMAND : REMOTE_COMMAND;
  const step = await storedAs(type, resourceNameOf(name, host), parent);
  return step && scriptRunOf(step);
}

/**
 * Returns true if the named variables still have the values of the script's last run. A value that
 * is unknown in a preview counts as changed.
 */
export async function variablesUnchanged(
  last: ScriptRun,
  names: readonly string[],
  variables: Variables,
): Promise<boolean> {
  const comparisons = names.map(async (name) => {
    const value = variables[name] === undefined ? "" : await valueIfKnown(variables[name]);
    return value !== undefined && hasValue(last, name, value);
  });
  return !(await Promise.all(comparisons)).includes(false);
}

interface PredictionInputs {
  readonly command: pulumi.CustomResource;
  readonly lastRun: Promise<ScriptRun | undefined>;
  readonly variables: Variables;
  readonly determinedBy: readonly string[];
  /**
   * True if the object that the script created is gone, or ends with its VM, so the recreated
   * object will have a different id.
   */
  readonly isLost: Promise<boolean>;
}

/**
 * Predicts a script's output for a preview, from the output of the last run. The command provider
 * reports the output of every update as unknown, so without a prediction the preview would show
 * every resource that the output identifies as replaced.
 */
export function predictedOutput(
  printed: pulumi.Output<string>,
  { command, lastRun, variables, determinedBy, isLost }: PredictionInputs,
): pulumi.Output<string> {
  const predict = async (): Promise<string | undefined> => {
    // In a preview, the command resource's id is unknown if the resource would be created or
    // replaced.
    const [last, output, id] = await Promise.all([
      lastRun,
      valueIfKnown(printed),
      valueIfKnown(command.id),
    ]);
    if (output !== undefined || id === undefined || last?.output === undefined || (await isLost))
      return undefined;
    if (!(await variablesUnchanged(last, determinedBy, variables))) return undefined;
    return last.output;
  };
  return pulumi
    .all([command.urn, predict(), pulumi.isSecret(printed)])
    .apply(([, text, isSecret]) => {
      if (text === undefined) return printed;
      return isSecret ? pulumi.secret(text) : pulumi.output(text);
    });
}
