import { readdirSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../components/internal/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { stream } from "../../toolchain/run.ts";
import { type Count, countCommand, sum } from "./count.ts";
import { runShellCheck } from "./shellCheck.ts";

/** A linter that comes from the machine's packages, so that its version differs between machines. */
interface ShellLinter {
  readonly program: string;
  /** The versions, without their patch number, that find nothing in the project's scripts. */
  readonly testedVersions: readonly string[];
  /** Prints the linter's findings, and returns its exit code. */
  readonly check: (scripts: readonly string[]) => Promise<number>;
}

const SHELL_LINTERS: readonly ShellLinter[] = [
  { program: "shellcheck", testedVersions: ["0.9", "0.10", "0.11"], check: runShellCheck },
  {
    program: "shfmt",
    testedVersions: ["3.6", "3.8", "3.12", "3.13", "3.14"],
    check: (scripts) => stream("shfmt", ["-i", "2", "-d", ...scripts]),
  },
];

/**
 * Runs ShellCheck and shfmt. Every new version of a linter has new rules, which must not keep a
 * user's tests from running. So the findings of an untested version fail only a strict run.
 */
export async function lintScripts(scripts: readonly string[], isStrict: boolean): Promise<Count> {
  const counts: Count[] = [];
  for (const { program, testedVersions, check } of SHELL_LINTERS) {
    const code = await check(scripts);
    const version = await versionOf(program);
    const isExcused = code !== 0 && !isStrict && !testedVersions.includes(version);
    if (isExcused) {
      console.log(
        `warning: ${program} ${version} has findings, which do not stop the tests, ` +
          `because the scripts are written for the versions ${testedVersions.join(", ")}`,
      );
    } else {
      counts.push(countCommand(program, code));
    }
  }
  return sum(counts);
}

async function versionOf(program: string): Promise<string> {
  const printed = await run(program, ["--version"]);
  return /\d+\.\d+/.exec(printed)?.[0] ?? "of an unknown version";
}

/** Returns the paths of all shell scripts in the project, including the files in .ci. */
export function projectScripts(): string[] {
  const foreign = new Set([".git", ".dockernet", "dist", "node_modules"]);
  const folders = readdirSync(PROJECT, { withFileTypes: true }).filter((entry) =>
    entry.isDirectory(),
  );
  return folders
    .filter(({ name }) => !foreign.has(name))
    .flatMap(({ name }) =>
      readdirSync(join(PROJECT, name), { recursive: true, withFileTypes: true }),
    )
    .filter(
      (entry) => entry.isFile() && (entry.name.endsWith(".sh") || entry.parentPath.endsWith(".ci")),
    )
    .map((entry) => join(entry.parentPath, entry.name));
}
