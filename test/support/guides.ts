import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../toolchain/environment.ts";

const textOfGuide = (name: string): string =>
  readFileSync(join(PROJECT, "docs/guides", name), "utf8");

function sectionOfGuide(name: string, heading: string): string {
  const sections = textOfGuide(name).split(/^## /m);
  return sections.find((each) => each.startsWith(heading)) ?? assert.fail(heading);
}

function blocksIn(text: string, language: string): string[] {
  const fenced = new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, "gms");
  return [...text.matchAll(fenced)].map(([, block = ""]) => block);
}

/** Returns the code blocks of a page in docs/guides. */
export const blocksOfGuide = (name: string, language = "sh"): string[] =>
  blocksIn(textOfGuide(name), language);

/** A section of "Operating your application". */
export interface Recipe {
  /** The file of the project that the section changes. */
  readonly file: string;
  /** The lines that the section changes, each with the line that takes its place. */
  readonly edits: readonly (readonly [before: string, after: string])[];
  readonly commands: string;
}

function recipeUnder(heading: string, file = "index.ts"): Recipe {
  const section = sectionOfGuide("operating-application.md", heading);
  const pairs = blocksIn(section, "diff")
    .join("")
    .matchAll(/^-(.*)\n\+(.*)$/gm);
  return {
    file,
    edits: [...pairs].map(([, before = "", after = ""]) => [before, after]),
    commands: blocksIn(section, "sh").join(""),
  };
}

/** The recipes that change the project's database, hosts, backend or name. */
export const RECIPES = {
  majorVersion: recipeUnder("A major version of PostgreSQL", "compose.yaml"),
  thirdHost: recipeUnder("A third host"),
  lostHost: recipeUnder("Going on without a lost host"),
  backend: recipeUnder("Another backend"),
  rename: recipeUnder("Renaming the stack"),
};

const [beginning, forProgram, forLabs] = blocksIn(sectionOfGuide("teams.md", "A CI job"), "sh");

/** The two forms of the script in "A CI job". */
export const CI_JOBS = { program: `${beginning}${forProgram}`, labs: `${beginning}${forLabs}` };

const [, ownProgram = ""] = readFileSync(join(PROJECT, "README.md"), "utf8").split(
  /^## In your own program$/m,
);

/** The first program of the README's "In your own program", and the commands that run it. */
export const README_PROGRAM = {
  text: blocksIn(ownProgram, "ts")[0] ?? assert.fail("the README has no program"),
  commands: blocksIn(ownProgram, "sh")[0] ?? assert.fail("the README has no commands"),
};
