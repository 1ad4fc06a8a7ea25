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

/** A script may carry megabytes of files in its variables, and has many readers. */
const parsed = new WeakMap<object, Texts>();

export function scriptVariablesOf(resource: StoredResource): Texts | undefined {
  const { outputs } = resource;
  const script = scriptOf(resource);
  if (!outputs || script === undefined) return undefined;
  if (!parsed.has(outputs)) parsed.set(outputs, parseAssignments(script));
  return parsed.get(outputs);
}

export const environmentOf = ({ outputs }: StoredResource): Texts | undefined =>
  (outputs?.environment ?? undefined) as Texts | undefined;
