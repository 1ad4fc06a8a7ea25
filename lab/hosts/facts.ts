import { assignments, readScript } from "../../components/host-script/scriptText.ts";
import type { HostSession } from "./session.ts";

/** Lines `KEY VALUE`, as scripts print what they have found. */
export interface Facts {
  /** The first value of a key; undefined without one. */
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

/** One verb of a script that prints facts. */
export interface FactScript {
  readonly script: URL;
  /** The variables that the verb takes, as the head of the script describes them. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The verb and its arguments, with what its output is piped to. */
  readonly call: string;
}

/**
 * Joins scripts into one for `sh -s`. They share no function or variable, and none stops another
 * one.
 */
export const shellScript = (scripts: readonly FactScript[]): string =>
  ["LC_ALL=C", "export LC_ALL", ...scripts.map(inSubshell), ""].join("\n");

// A shell reads all of a subshell before it runs it, so no command in it can swallow the rest of
// the input.
const inSubshell = ({ script, variables = {}, call }: FactScript): string =>
  ["(", "set -u", assignments(variables), readScript(script), call, ") </dev/null"].join("\n");

/** What scripts find on a host, read once in a session; undefined if it does not answer. */
export async function factsOn(
  session: HostSession,
  ...scripts: readonly FactScript[]
): Promise<Facts | undefined> {
  const printed = await session.readOrUndefined(["sh", "-c", shellScript(scripts)]);
  return printed === undefined ? undefined : readFacts(printed);
}

export const FACTS_SCRIPT = new URL("facts.sh", import.meta.url);
export const IMAGE_FACTS: FactScript = { script: FACTS_SCRIPT, call: "images" };
/** Probes only the engine. */
export const ENGINE_FACTS: FactScript = { script: FACTS_SCRIPT, call: "engine" };
