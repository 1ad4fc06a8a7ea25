import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../toolchain/environment.ts";

/** Returns the `sh` blocks of a page in docs/guides. */
export function blocksOfGuide(name: string): string[] {
  const page = readFileSync(join(PROJECT, "docs/guides", name), "utf8");
  return [...page.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, text = ""]) => text);
}

const [beginning, forProgram, forLabs] = blocksOfGuide("teams.md").slice(-3);

/** The two forms of the script in "A CI job". */
export const CI_JOBS = { program: `${beginning}${forProgram}`, labs: `${beginning}${forLabs}` };
