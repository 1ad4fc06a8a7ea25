import type { StoredResource } from "./resource.ts";

export type Texts = Readonly<Record<string, string>>;

/** Matches the `NAME='value'` lines that `assignments` writes at the beginning of a script. */
const ASSIGNMENT = /([^=\n]+)='([^']*(?:'\\''[^']*)*)'\n/gy;

export const parseAssignments = (script: string): Texts =>
  Object.fromEntries(
    [...script.matchAll(ASSIGNMENT)].map(([, name, value = ""]) => [
      name,
      value.replaceAll("'\\''", "'"),
    ]),
  );

/** Returns undefined for a resource without a script, or whose script is an encrypted secret. */
export function scriptOf({ outputs }: StoredResource): string | undefined {
  return typeof outputs?.stdin === "string" ? outputs.stdin : undefined;
}

export function scriptVariablesOf(resource: StoredResource): Texts | undefined {
  const script = scriptOf(resource);
  return script === undefined ? undefined : parseAssignments(script);
}

export const environmentOf = ({ outputs }: StoredResource): Texts | undefined =>
  (outputs?.environment ?? undefined) as Texts | undefined;
