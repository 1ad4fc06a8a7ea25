import { cpSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import { scratchFolder } from "../workshop.ts";

const LEARNERS_OWN = /\/(Pulumi\.[^/]+\.yaml|\.keys)$/;

/** Pulumi writes a stack's settings and keys beside its program, so tests run a copy and leave a learner's files alone. */
export function copyOfExamples(): string {
  const checkout = scratchFolder();
  for (const name of ["components", "images", "node_modules", "package.json", "stacks", "toolchain"]) {
    symlinkSync(join(PROJECT, name), join(checkout, name));
  }
  const copy = join(checkout, "examples");
  cpSync(join(PROJECT, "examples"), copy, { recursive: true, filter: (path) => !LEARNERS_OWN.test(path) });
  return copy;
}
