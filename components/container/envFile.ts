import { readFileSync } from "node:fs";

// Not Node's parseEnv: it ends a value at any #, which would silently truncate a password.

const ASSIGNMENT = /^(?:export\s+)?([^\s=]+)\s*(?:=\s*(.*))?$/;
const QUOTED = /^(?:'([^']*)'|"((?:[^"\\]|\\.)*)")\s*(?:#.*)?$/;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", '"': '"', "\\": "\\", $: "$" };

/** The variables of a file in the format of Compose's `env_file`, with one line for each and without interpolation. */
export function readEnvFile(file: string): Record<string, string> {
  const lines = readFileSync(file, "utf8").split("\n");
  const entries = lines.flatMap((text, index): [string, string][] => {
    const line = text.trim();
    if (line === "" || line.startsWith("#")) return [];
    // The line itself may be a secret.
    const problem = (expected: string) => new Error(`${file}, line ${index + 1}: expected ${expected}`);
    const [, name, given] = ASSIGNMENT.exec(line) ?? [];
    if (name === undefined) throw problem("NAME=VALUE");
    if (given === undefined) return process.env[name] === undefined ? [] : [[name, process.env[name]]];
    if (!/^["']/.test(given)) return [[name, given.replace(/\s+#.*/, "")]];
    const [, single, double] = QUOTED.exec(given) ?? [];
    const value = single ?? double?.replace(/\\(.)/g, (all, character) => ESCAPES[character] ?? all);
    if (value === undefined) throw problem("the line to end with the closing quote");
    return [[name, value]];
  });
  return Object.fromEntries(entries);
}
