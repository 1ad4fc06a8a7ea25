import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { PROJECT } from "../toolchain/environment.ts";
import { main } from "../toolchain/main.ts";
import { retell, withExamples } from "./lessons.ts";
import { withTerminal } from "./terminal.ts";

/**
 * Runs the commands of lessons and inserts their output. Needs root, and the environment that each
 * page starts with.
 */
await main(async () => {
  const pages = process.argv.slice(2);
  if (pages.length === 0) {
    console.error("usage: npm run transcripts -- docs/course/LESSON.md...");
    return 2;
  }
  for (const page of pages) {
    const file = resolve(PROJECT, page);
    const told = await withTerminal({}, (terminal) =>
      retell(withExamples(readFileSync(file, "utf8")), (code) => {
        console.log(`${page}: running ${code}`);
        return terminal(code);
      }),
    );
    writeFileSync(file, told);
  }
  return 0;
});
