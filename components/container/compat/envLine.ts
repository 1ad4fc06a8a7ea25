import type { Variable } from "../args/envSyntax.ts";

// Needed by: env files that were read by release 1.0.0 or by the last 0.1.0 release (42bc41b). A
// line must keep the value that those releases parsed, because a different value would replace the
// container.

const ASSIGNMENT = /^(?:export\s+)?([^\s=]+)\s*(?:=\s*(\S.*|))?$/;
const QUOTED = /^(?:'([^']*)'|"((?:[^"\\]|\\.)*)")\s*(?:#.*)?$/;
const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
  '"': '"',
  "\\": "\\",
  $: "$",
};

/**
 * Parses a line of an env file the way earlier releases did. Returns undefined if those releases
 * refused the line.
 */
export function parseLineAsEarlierReleases(line: string): Variable | undefined {
  const [, name, given] = ASSIGNMENT.exec(line) ?? [];
  if (name === undefined) return undefined;
  if (given === undefined) return { name, value: undefined };
  if (!/^["']/.test(given)) return { name, value: given.replace(/\s#.*/, "").trimEnd() };
  const [, single, double] = QUOTED.exec(given) ?? [];
  const value = single ?? double?.replace(/\\(.)/g, (all, character) => ESCAPES[character] ?? all);
  return value === undefined ? undefined : { name, value };
}
