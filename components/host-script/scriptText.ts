import { readFileSync } from "node:fs";
import { quote } from "../lib/util/quote.ts";

/** A line that includes another file, with the preceding shellcheck directive for its path. */
const INCLUDE = /^(?:# shellcheck source=\S+\n)?\. (\.{1,2}\/\S+)$/gm;
/** The first line of every file; the including script has it already. */
const SHELL = /^# shellcheck shell=sh\n/;

/**
 * The `echo` of some shells, such as dash, changes backslashes in a value, and all take a leading
 * `-n` for an option.
 */
const ECHO = `echo() { printf '%s\\n' "$*"; }\n`;

function included(script: URL, seen = new Set<string>()): string {
  if (seen.has(script.href)) return "";
  seen.add(script.href);
  return readFileSync(script, "utf8")
    .replace(SHELL, "")
    .replaceAll(INCLUDE, (_, path: string) => included(new URL(path, script), seen).trimEnd());
}

/**
 * The text of a .sh file, with an `echo` that prints any value unchanged. Each line `. ./FILE` is
 * replaced with that file, once; its path is relative to the including file.
 */
export const readScript = (script: URL): string => ECHO + included(script);

/** An empty line or a comment; or a whole here-document, whose lines are not comments. */
const COMMENT = /<<'?(\w+)'?.*\n[\s\S]*?^\1$|^[ \t]*(#.*)?\n/gm;

const withoutComments = (script: string): string =>
  script.replaceAll(COMMENT, (text) => (text.startsWith("<<") ? text : ""));

/** The text of a .sh file that is stored in the state many times. */
export const bareScript = (script: URL): string => withoutComments(included(script));

/**
 * Precedes everything that runs on the host that runs Pulumi, which may not have GNU's programs.
 */
export const LOCAL_PREAMBLE: string = bareScript(new URL("timeout.sh", import.meta.url));

const VERBS = included(new URL("verbs.sh", import.meta.url));

/**
 * A script that defines `check`, `up` and `down`, plus the code that runs one of them (verbs.sh),
 * without comments and empty lines: each command stores the text twice in the state, which is
 * written at every step of an `up`.
 */
export const withVerbs = (script: string): string => withoutComments(`${script}\n${VERBS}`);

/** Variables as sh assignments, sorted by name. */
export const assignments = (variables: Readonly<Record<string, string>>): string =>
  Object.entries(variables)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name}=${quote(value)}`)
    .join("\n");

/** The variables of the {@link assignments} at the beginning of a script. */
export const assignedIn = (script: string): Record<string, string> =>
  Object.fromEntries(
    [...script.matchAll(/(\w+)='([^']*(?:'\\''[^']*)*)'\n/gy)].map(([, name, value = ""]) => [
      name,
      value.replaceAll("'\\''", "'"),
    ]),
  );
