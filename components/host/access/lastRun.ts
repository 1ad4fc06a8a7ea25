import type * as pulumi from "@pulumi/pulumi";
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
