import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { PROJECT } from "../toolchain/environment.ts";
import { main } from "../toolchain/main.ts";
import { rerunLesson, withExamples } from "./lessons.ts";
import { withTerminal } from "./terminal.ts";

/**
 * Implements `npm run transcripts`: runs the commands on the given lesson pages and writes their
 * output into the pages. Needs root, and the environment that each lesson starts from.
 */
await main(async () => {
  const pages = process.argv.slice(2);
  if (pages.length === 0) {
    console.error("usage: npm run transcripts -- docs/course/LESSON.md...");
    return 2;
  }
  for (const page of pages) {
    const file = resolve(PROJECT, page);
    const updatedPage = await withTerminal({}, (terminal) =>
      rerunLesson(withExamples(readFileSync(file, "utf8")), (code) => {
        console.log(`${page}: running ${code}`);
        return terminal(code);
      }),
    );
    writeFileSync(file, updatedPage);
  }
  return 0;
});
