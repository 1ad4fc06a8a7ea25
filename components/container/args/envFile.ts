import { readFileSync } from "node:fs";
import { parseLineAsEarlierReleases } from "../compat/index.ts";
import { firstStatement, type Statement, type Variable } from "./envSyntax.ts";
import { envFileSizeProblem, environmentSizeProblem } from "./limits.ts";

// Messages about an env file give only the line number and never quote the line, because any part
// of a line may be a secret.
const WARNINGS = {
  dollar:
    "Compose expands a $ in this line, but dockernet keeps it as written. " +
    "Put the intended value in single quotes",
  differs: "Compose reads this line differently. Write the line as NAME='VALUE'",
  carriageReturn:
    "a carriage return alone does not end a line. Save the file with LF or CRLF line ends",
};
const MAX_WARNINGS = 20;

export interface EnvFile {
  readonly variables: Record<string, string>;
  readonly warnings: readonly string[];
}

/** One entry of an env file: a comment, or a statement that sets a variable. */
interface Entry {
  readonly length: number;
  readonly variable?: Variable;
  readonly warning?: string | undefined;
}

/**
 * Reads a file in the format of Compose's `env_file`, without expanding variables. A line that
 * earlier releases accepted keeps the value that those releases parsed, because a different value
 * would replace the container. Each line that Compose would read differently gets a warning.
 */
export function readEnvFile(file: string): EnvFile {
  const fileProblem = envFileSizeProblem(file);
  if (fileProblem !== undefined) throw new Error(fileProblem);
  const text = readFileSync(file, "utf8");
  const lineAt = (offset: number) => `${file}, line ${text.slice(0, offset).split("\n").length}`;
  const variables = new Map<string, string>();
  const warnings: string[] = [];

  const carriageReturn = text.search(/\r[^\r\n]/);
  if (carriageReturn >= 0) warnings.push(`${lineAt(carriageReturn)}: ${WARNINGS.carriageReturn}`);

  for (let rest = text.trimStart(); rest !== ""; ) {
    const offset = text.length - rest.length;
    const entry = firstEntry(rest);
    if (!entry)
      throw new Error(
        `${lineAt(offset)}: expected NAME=VALUE, with a closing quote if the value is quoted`,
      );
    if (entry.warning && warnings.length < MAX_WARNINGS)
      warnings.push(`${lineAt(offset)}: ${entry.warning}`);
    if (entry.variable) {
      const { name, value = process.env[name] } = entry.variable;
      if (value !== undefined) variables.set(name, value);
    }
    rest = rest.slice(entry.length).trimStart();
  }
  const environment = Object.fromEntries(variables);
  const sizeProblem = environmentSizeProblem(environment);
  if (sizeProblem !== undefined) throw new Error(`${file}: ${sizeProblem}`);
  return { variables: environment, warnings };
}

function firstEntry(text: string): Entry | undefined {
  const [line = ""] = text.split("\n", 1);
  if (line.startsWith("#")) return { length: line.length };
  const released = parseLineAsEarlierReleases(line.trimEnd());
  if (released)
    return {
      length: line.length,
      variable: released,
      warning: difference(released, firstStatement(line)),
    };
  const statement = firstStatement(text);
  if (!statement) return undefined;
  const warning = statement.hasReference ? WARNINGS.dollar : undefined;
  return { length: statement.length, variable: statement, warning };
}

function difference({ name, value }: Variable, compose: Statement | undefined): string | undefined {
  if (compose?.name !== name) return WARNINGS.differs;
  if (compose.hasReference) return WARNINGS.dollar;
  if (compose.value === value) return undefined;
  return value?.includes("$$") ? WARNINGS.dollar : WARNINGS.differs;
}
