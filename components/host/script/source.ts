import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { readScript, type ScriptReader, withoutComments } from "../../internal/shell/scriptText.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { encodingProblem } from "../../internal/util/encoding.ts";
import { cached } from "../../internal/util/objects.ts";

// Reads the file of a `HostScript`. Only a shell can tell a user's code from the text in a
// here-document or in quotes, so this module asks `sh -n`, which runs nothing.

const PACKAGE = new URL("../../", import.meta.url);

export const isOwnScript = (script: URL): boolean => script.href.startsWith(PACKAGE.href);

/**
 * Our own scripts lose their comments and empty lines, to keep the Pulumi state small: each command
 * resource stores the text twice, and Pulumi writes the state at every step of an update.
 */
export const readSource = (script: URL): string =>
  isOwnScript(script)
    ? cached(ownSources, script.href, () => withoutComments(readScript(script)))
    : readScript(script, USERS_FILES);

const ownSources = new Map<string, string>();

const USERS_FILES: ScriptReader = { read: readUsersFile, isInText };

/** Returns a file's text without a byte order mark, and with the line ends that a shell expects. */
function readUsersFile(file: URL): string {
  const path = fileURLToPath(file);
  const wrongEncoding = encodingProblem(path);
  if (wrongEncoding) throw new Error(wrongEncoding);
  const saved = new TextDecoder().decode(readFileSync(path));
  const hasUnixLineEnd = /(?<!\r)\n/.test(saved);
  const text = hasUnixLineEnd ? saved : saved.replaceAll(/\r\n?/g, "\n");
  const problem = nulProblem(text) ?? lineEndProblem(text) ?? syntaxProblem(text);
  if (problem) throw new Error(`${path} ${problem}`);
  return text;
}

const nulProblem = (text: string): string | undefined =>
  text.includes("\0")
    ? "has a NUL character, which a shell would drop. Save the file as UTF-8 without NUL"
    : undefined;

function lineEndProblem(text: string): string | undefined {
  const inCode = [...text.matchAll(/\r\n/g)].find(({ index }) => !isInText(text, index + 1));
  if (!inCode) return undefined;
  const line = text.slice(0, inCode.index).split("\n").length;
  return `has mixed line ends, with CRLF in line ${line}. Save the file with LF line ends`;
}

function syntaxProblem(text: string): string | undefined {
  const advice = "A here-document ends at a line that has only its delimiter, without spaces";
  const error = syntaxErrorIn(text);
  if (error === undefined)
    return isInText(text, text.length) ? `ends inside a here-document. ${advice}` : undefined;
  const problem = `is not a valid shell script: ${forTerminal(error)}`;
  return text.includes("<<") ? `${problem}\n${advice}` : problem;
}

/**
 * True if the line that ends at `lineEnd` continues as a here-document or as quoted text. Anywhere
 * else, a further line with a parenthesis is a syntax error.
 */
function isInText(text: string, lineEnd: number): boolean {
  return syntaxErrorIn(`${text.slice(0, lineEnd)}\n)${text.slice(lineEnd)}`) === undefined;
}

/** The `sh` of some hosts is bash, so the syntax of either shell passes. */
function syntaxErrorIn(input: string): string | undefined {
  const parse = (shell: string) => spawnSync(shell, ["-n"], { input, encoding: "utf8" });
  const { status, stderr, error } = parse("sh");
  if (status === null) throw error ?? new Error("sh -n was killed");
  return status === 0 || parse("bash").status === 0 ? undefined : stderr.trim();
}
