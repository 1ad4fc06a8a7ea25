import { readFileSync, writeFileSync } from "node:fs";
import { PROJECT } from "../toolchain/environment.ts";
import { main } from "../toolchain/main.ts";
import { LESSONS, output, retell } from "./lessons.ts";

/**
 * Runs the commands of the lessons and inserts their output: `npm run transcripts`, or for some pages
 * `npm run transcripts -- docs/bridge.md`. Needs root, and running environments `practice`, `basics`
 * and `mine` (docs/macvlan.md).
 */
await main(async () => {
  const asked = process.argv.slice(2);
  for (const page of asked.length > 0 ? asked : LESSONS.map((lesson) => `docs/${lesson}.md`)) {
    const file = `${PROJECT}/${page}`;
    const told = await retell(readFileSync(file, "utf8"), (command) => {
      console.log(`${page}: running ${command}`);
      return output(command);
    });
    writeFileSync(file, told);
  }
  return 0;
});
