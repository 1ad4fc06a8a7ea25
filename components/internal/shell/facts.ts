import { assignments, readScript } from "./scriptText.ts";

/**
 * The parsed output of a script that inspects a host and prints its results as `KEY VALUE` lines.
 */
export interface Facts {
  /**
   * Returns the first value printed for a key, or undefined if the script did not print the key.
   */
  readonly get: (key: string) => string | undefined;
  readonly all: (key: string) => readonly string[];
}

export function readFacts(text: string): Facts {
  const values = new Map<string, string[]>();
  for (const line of text.split("\n")) {
    const [, key, value] = /^(\S+) ?(.*)$/s.exec(line) ?? [];
    if (key === undefined || value === undefined) continue;
    const known = values.get(key) ?? [];
    known.push(value);
    values.set(key, known);
  }
  return { get: (key) => values.get(key)?.[0], all: (key) => values.get(key) ?? [] };
}

/** Returns the rest of each line that begins with `key` and a space. */
export const valuesAfter = (text: string, key: string): string[] =>
  text
    .split("\n")
    .filter((line) => line.startsWith(`${key} `))
    .map((line) => line.slice(key.length + 1));

/** A call to one function of a shell script that prints `KEY VALUE` facts. */
export interface FactScript {
  readonly script: URL;
  /**
   * The shell variables to set before the fact-printing script runs. The script's header comment
   * describes each variable.
   */
  readonly variables?: Readonly<Record<string, string>>;
  /**
   * The shell code that calls the script's function: the function's name, its arguments and any
   * pipeline after it.
   */
  readonly call: string;
}

/**
 * Joins several scripts into one script for `sh -s`. Each script runs in its own subshell, so the
 * scripts share no functions or variables, and a failing script does not stop the others.
 */
export const shellScript = (scripts: readonly FactScript[]): string =>
  ["LC_ALL=C", "export LC_ALL", ...scripts.map(inSubshell), ""].join("\n");

// A fact-printing script may be piped to `sh -s`, so a command that reads stdin could consume the
// rest of the script. Wrapping the script in a subshell prevents that, because a shell parses a
// whole subshell before running it.
const inSubshell = ({ script, variables = {}, call }: FactScript): string =>
  ["(", "set -u", assignments(variables), readScript(script), call, ") </dev/null"].join("\n");
