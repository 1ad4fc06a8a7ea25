import { cpSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { scratchFolder } from "../workshop.ts";

const LEARNERS_OWN = /\/(Pulumi\.[^/]+\.yaml|\.keys)$/;

/**
 * Copies the `examples` folder to a temporary folder, and returns the copy's path. Pulumi writes a
 * stack's settings and keys next to the program, so running the originals could overwrite a
 * learner's files.
 */
export function copyOfExamples(): string {
  const checkout = scratchFolder();
  for (const name of [
    "components",
    "images",
    "node_modules",
    "package.json",
    "stacks",
    "toolchain",
  ]) {
    symlinkSync(join(PROJECT, name), join(checkout, name));
  }
  const copy = join(checkout, "examples");
  cpSync(join(PROJECT, "examples"), copy, {
    recursive: true,
    filter: (path) => !LEARNERS_OWN.test(path),
  });
  return copy;
}

/** Destroys and removes every stack of the copied examples in the test's Pulumi backend. */
export async function destroyExamples(copy: string, env: NodeJS.ProcessEnv): Promise<void> {
  const pulumi = (...args: string[]) => run("pulumi", args, { cwd: copy, env });
  const stacks: { name: string }[] = JSON.parse(await pulumi("stack", "ls", "--json"));
  for (const { name } of stacks)
    await pulumi("destroy", "--yes", "--skip-preview", "--remove", "--stack", name);
}
