import * as pulumi from "@pulumi/pulumi";
import { type RecordedResource, recordedAs } from "../lib/pulumi/recorded.ts";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { unframed } from "./frame.ts";
import type { Host, PinnedConnection } from "./host.ts";
import { assignments } from "./scriptText.ts";

/** A connection as the state has it. */
export type Login = pulumi.Unwrap<PinnedConnection> & {
  readonly proxy?: pulumi.Unwrap<PinnedConnection>;
};

interface Outputs {
  /** The script, after its variables. */
  readonly stdin: string;
  readonly stdout: string;
  readonly update: string;
  readonly triggers: readonly unknown[];
  readonly connection: Login;
}

/** A script's last successful run. */
export type LastRun = RecordedResource<Outputs>;

export type Variables = Readonly<Record<string, pulumi.Input<string>>>;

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
 * Whether these variables have the values of the last run. A value that is unknown in a preview
 * counts as changed.
 */
export async function unchanged(
  { stdin = "" }: LastRun,
  names: readonly string[],
  variables: Variables,
): Promise<boolean> {
  const each = names.map(async (name) => {
    const value = variables[name] === undefined ? "" : await valueIfKnown(variables[name]);
    // An earlier release may not have had the variable.
    if (value === "" && !`\n${stdin}`.includes(`\n${name}='`)) return true;
    return value !== undefined && `\n${stdin}`.includes(`\n${assignments({ [name]: value })}\n`);
  });
  return !(await Promise.all(each)).includes(false);
}

/**
 * The triggers of a script. If its `identity` has gained or lost names at the end, it keeps the
 * recorded number of triggers until a value changes: it is still the same object, and a replacement
 * would delete it.
 */
export async function keptTriggers(
  last: LastRun | undefined,
  triggers: readonly pulumi.Input<string>[],
  identity: readonly string[],
  variables: Variables,
): Promise<unknown[]> {
  const recorded = last?.triggers ?? triggers;
  const keeps =
    last && recorded.length !== triggers.length && (await unchanged(last, identity, variables));
  return keeps ? recorded.map((value, index) => triggers[index] ?? value) : [...triggers];
}

interface Foresight {
  readonly command: pulumi.CustomResource;
  readonly lastRun: Promise<LastRun | undefined>;
  readonly variables: Variables;
  readonly determinedBy: readonly string[];
  /** Whether the object is gone, and the one that takes its place has another id. */
  readonly isLost: Promise<boolean>;
}

/**
 * What a script will print, for a preview. The provider calls the output of every update unknown,
 * and Pulumi would announce the replacement of all that it identifies.
 */
export function predictedOutput(
  printed: pulumi.Output<string>,
  { command, lastRun, variables, determinedBy, isLost }: Foresight,
): pulumi.Output<string> {
  const foreseen = async (): Promise<string | undefined> => {
    // The id is unknown if the command is created or replaced.
    const [last, output, id] = await Promise.all([
      lastRun,
      valueIfKnown(printed),
      valueIfKnown(command.id),
    ]);
    if (output !== undefined || id === undefined || last?.stdout === undefined || (await isLost))
      return undefined;
    return (await unchanged(last, determinedBy, variables))
      ? (unframed(last.stdout) ?? last.stdout)
      : undefined;
  };
  return pulumi
    .all([command.urn, foreseen(), pulumi.isSecret(printed)])
    .apply(([, text, isSecret]) => {
      if (text === undefined) return printed;
      return isSecret ? pulumi.secret(text) : pulumi.output(text);
    });
}
