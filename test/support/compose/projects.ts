import assert from "node:assert/strict";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { stringify } from "yaml";
import { readProject } from "../../../components/compose/read/readProject.ts";
import { run } from "../../../components/internal/util/run.ts";
import { presentCompose } from "../../../toolchain/compose.ts";
import { which } from "../../../toolchain/run.ts";
import { scratchFolder } from "../workshop.ts";

let found: readonly string[] | undefined;

export function composeCommand(): readonly string[] {
  found ??= presentCompose() ?? assert.fail("the set-up has not installed Compose");
  return found;
}

/** Runs the real Docker Compose on a Compose file, and returns the command's output. */
export function compose(file: string, ...words: string[]): Promise<string> {
  const [program = "", ...args] = composeCommand();
  return run(program, [...args, "--file", file, ...words], { cwd: dirname(file) });
}

/** Writes files into a folder. Content that is neither a string nor a Buffer is written as YAML. */
export function writeFiles(
  folder: string,
  files: Readonly<Record<string, string | Buffer | object>>,
): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    const isText = typeof content === "string" || Buffer.isBuffer(content);
    writeFileSync(join(folder, path), isText ? content : stringify(content));
  }
}

/**
 * Writes a Compose project into a temporary folder called `name`, and returns the path of the
 * project's compose.yaml.
 */
export function writeProject(
  model: object | string,
  files: Parameters<typeof writeFiles>[1] = {},
  name = "shop",
): string {
  const folder = join(scratchFolder(), name);
  writeFiles(folder, { "compose.yaml": model, ...files });
  return join(folder, "compose.yaml");
}

export const readFile = (file: string, more = {}) =>
  readProject({ files: [file], ...more }, composeCommand(), "/");

/**
 * Copies the example project that uses every supported Compose key into a temporary folder called
 * `name`, and returns the path of the copy's compose.yaml.
 */
export function copyAllKeysProject(
  name: string,
  variables: { IMAGE: string; SUBNET: string; PORT: number },
): string {
  const folder = join(scratchFolder(), name);
  cpSync(join(import.meta.dirname, "everything"), folder, { recursive: true });
  const all = {
    ...variables,
    PORT_HEX: variables.PORT.toString(16),
    FROM_DOTENV: "a-value-of-dotenv",
    PASSWORD: "'the-$password-of-dotenv'",
  };
  writeFiles(folder, {
    ".env": Object.entries(all)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(""),
  });
  return join(folder, "compose.yaml");
}

/** Returns the path of this machine's Compose binary, which may be a Docker CLI plugin. */
export async function composeProgram(): Promise<string> {
  const [program = ""] = composeCommand();
  if (program !== "docker") return which(program) ?? program;
  return run("docker", [
    "info",
    "--format",
    '{{range .ClientInfo.Plugins}}{{if eq .Name "compose"}}{{.Path}}{{end}}{{end}}',
  ]);
}
