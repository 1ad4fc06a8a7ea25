import * as pulumi from "@pulumi/pulumi";
import {
  type RecordedResource,
  recordedAs,
  recordedOfType,
} from "../../internal/pulumi/recorded.ts";
import { perRun, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedOutput } from "../../internal/shell/frame.ts";
import { assignments, parseAssignments } from "../../internal/shell/scriptText.ts";
import type { Host } from "../machines/host.ts";
import type { Login } from "../machines/recordedLogin.ts";

interface Outputs {
  /** The text sent to the shell: the variable assignments, followed by the script. */
  readonly stdin: string;
  readonly stdout: string;
  readonly update: string;
  readonly triggers: readonly unknown[];
  readonly connection: Login;
}

/** A script's last successful run, as recorded in the Pulumi state. */
export type LastRun = RecordedResource<Outputs>;

export type Variables = Readonly<Record<string, pulumi.Input<string>>>;

/** Returns the name of a script's command resource: `NAME@HOST` on a named host, otherwise `NAME`. */
export const resourceNameOf = (name: string, host: Host): string =>
  host.kind === "ssh" && host.name !== undefined ? `${name}@${host.name}` : name;

export const lastRunOf = (
  name: string,
  host: Host,
  parent?: pulumi.Resource,
): Promise<LastRun | undefined> =>
  recordedAs<Outputs>(
    `command:${host.kind === "local" ? "local" : "remote"}:Command`,
    name,
    parent,
  );

/**
 * Returns true if the named variables still have the values of the script's last run. A value that
 * is unknown in a preview counts as changed.
 */
export async function variablesUnchanged(
  { stdin = "" }: LastRun,
  names: readonly string[],
  variables: Variables,
): Promise<boolean> {
  const comparisons = names.map(async (name) => {
    const value = variables[name] === undefined ? "" : await valueIfKnown(variables[name]);
    // The last run may be from an earlier release without this variable, so treat a missing
    // variable as empty.
    if (value === "" && !`\n${stdin}`.includes(`\n${name}='`)) return true;
    return value !== undefined && `\n${stdin}`.includes(`\n${assignments({ [name]: value })}\n`);
  });
  return !(await Promise.all(comparisons)).includes(false);
}

interface PredictionInputs {
  readonly command: pulumi.CustomResource;
  readonly lastRun: Promise<LastRun | undefined>;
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
    if (output !== undefined || id === undefined || last?.stdout === undefined || (await isLost))
      return undefined;
    if (!(await variablesUnchanged(last, determinedBy, variables))) return undefined;
    return recordedOutput(last.stdout);
  };
  return pulumi
    .all([command.urn, predict(), pulumi.isSecret(printed)])
    .apply(([, text, isSecret]) => {
      if (text === undefined) return printed;
      return isSecret ? pulumi.secret(text) : pulumi.output(text);
    });
}

/** Returns the variables of the last successful run of each script in the stack. */
export const recordedVariables = perRun(async (): Promise<Record<string, string>[]> => {
  const types = ["command:local:Command", "command:remote:Command"];
  const runs = await Promise.all(types.map((type) => recordedOfType<LastRun>(type)));
  return runs.flat().map(({ stdin }) => parseAssignments(stdin ?? ""));
});
