import { readFileSync } from "node:fs";
import { quote } from "../util/quote.ts";

/** Matches a line that includes another shell file. */
export const INCLUDE: RegExp = /^\. (\.{1,2}\/\S+)[ \t]*$/gm;
/** Tells ShellCheck a file's folder. Without this line, a moved file leaves a script's text alone. */
const SOURCE_PATH = /^# shellcheck source-path=.*\n/;

/**
 * Redefines `echo` to print any value unchanged. The built-in `echo` of some shells, such as dash,
 * interprets backslashes, and every shell's `echo` treats a leading `-n` as an option.
 */
const ECHO = `echo() { printf '%s\\n' "$*"; }\n`;

export interface ScriptReader {
  read(file: URL): string;
  /** True if the line that ends at `lineEnd` is part of a here-document or of quoted text. */
  isInText(text: string, lineEnd: number): boolean;
}

const OWN_FILES: ScriptReader = {
  read: (file) => readFileSync(file, "utf8").replace(SOURCE_PATH, ""),
  isInText: () => false,
};

function included(script: URL, reader: ScriptReader, seen = new Set<string>()): string {
  if (seen.has(script.href)) return "";
  seen.add(script.href);
  const text = reader.read(script);
  return text.replaceAll(INCLUDE, (line, path: string, at: number) => {
    if (reader.isInText(text, at + line.length)) return line;
    return included(new URL(path, script), reader, seen).trimEnd();
  });
}

/**
 * Reads a .sh file and prepends an `echo` function that prints any value unchanged. Each line
 * `. ./FILE` is replaced with the contents of FILE, whose path is relative to the including file. A
 * file is included at most once.
 */
export const readScript = (script: URL, reader: ScriptReader = OWN_FILES): string =>
  ECHO + included(script, reader);

/**
 * Matches an empty line or a comment line. Also matches a whole here-document, so that its lines
 * are not mistaken for comments.
 */
const COMMENT = /<<'?(\w+)'?.*\n[\s\S]*?^\1$|^[ \t]*(#.*)?\n/gm;

/**
 * Removes the empty lines and comment lines of a script. Comments after code are kept. This would
 * damage quoted text and most kinds of here-document, so never send a user's script through it.
 */
export const withoutComments = (script: string): string =>
  script.replaceAll(COMMENT, (text) => (text.startsWith("<<") ? text : ""));

/** Reads a .sh file without its comments, for a script that the Pulumi state stores many times. */
export const readScriptWithoutComments = (script: URL, reader: ScriptReader = OWN_FILES): string =>
  withoutComments(included(script, reader));

/**
 * Shell code that is prepended to every script that runs on the workstation, which may lack GNU's
 * `timeout` program.
 */
export const LOCAL_PREAMBLE: string = readScriptWithoutComments(
  new URL("timeout.sh", import.meta.url),
);

/**
 * Shell code for our own scripts that may run on a remote host. The host's /etc/environment may set these
 * variables for its users, and the Docker provider ignores them too.
 */
export const WITHOUT_DOCKER_DEFAULTS =
  "unset DOCKER_API_VERSION DOCKER_DEFAULT_PLATFORM DOCKER_CONTENT_TRUST\n";

/** Formats variables as sh assignments, sorted by name. */
export const assignments = (variables: Readonly<Record<string, string>>): string =>
  Object.entries(variables)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name}=${quote(value)}`)
    .join("\n");
