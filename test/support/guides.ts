import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../toolchain/environment.ts";

const textOfGuide = (name: string): string =>
  readFileSync(join(PROJECT, "docs/guides", name), "utf8");

function sectionOfPage(page: string, heading: string): string {
  const sections = readFileSync(join(PROJECT, page), "utf8").split(/^## /m);
  return sections.find((each) => each.startsWith(heading)) ?? assert.fail(heading);
}

const sectionOfGuide = (name: string, heading: string): string =>
  sectionOfPage(join("docs/guides", name), heading);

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

/** Returns the shell blocks under a heading of the project's README. */
export const blocksOfReadme = (heading: string): string[] =>
  blocksIn(sectionOfPage("README.md", heading), "sh");

const firstProgram = sectionOfPage("components/README.md", "A first program");

/** The first program of the package's README, and the commands that run it. */
export const README_PROGRAM = {
  text: blocksIn(firstProgram, "ts")[0] ?? assert.fail("the README has no program"),
  commands: blocksIn(firstProgram, "sh")[0] ?? assert.fail("the README has no commands"),
};
