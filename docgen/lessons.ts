import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../toolchain/environment.ts";
import type { Terminal } from "./terminal.ts";

const BLOCK = /(?<=^```(console|sh)\n)[\s\S]*?(?=^```$)/gm;
const EXAMPLE = /(?<=^```ts\n\/\/ (examples\/\S+)\n)[\s\S]*?(?=^```$)/gm;
const PROMPT = "$ ";

/**
 * Runs the commands of a lesson page in order, and returns the page with the commands' current
 * output. In a `console` block, each line that starts with `$ ` is a command that may fail, and the
 * command's output follows that line. An `sh` block shows no output, so every command in an `sh`
 * block must succeed.
 */
export async function rerunLesson(page: string, terminal: Terminal): Promise<string> {
  const blocks: string[] = [];
  for (const [block, language] of page.matchAll(BLOCK)) {
    if (language === "sh") await terminal(`set -e\n${block}set +e`);
    blocks.push(language === "sh" ? block : await transcript(block, terminal));
  }
  return page.replace(BLOCK, () => blocks.shift() ?? "");
}

async function transcript(block: string, terminal: Terminal): Promise<string> {
  let text = "";
  for (const command of block.split("\n").filter((line) => line.startsWith(PROMPT))) {
    const output = await terminal(command.slice(PROMPT.length));
    text += output === "" ? `${command}\n` : `${command}\n${output}\n`;
  }
  return text;
}

/**
 * Returns a lesson page with up-to-date example code. Each `ts` block that starts with
 * `// examples/FILE` is filled with the content of that file, without the imports.
 */
export const withExamples = (page: string): string =>
  page.replace(EXAMPLE, (_, file: string) =>
    readFileSync(join(PROJECT, file), "utf8").replace(/^import [^;]*;\n+/gm, ""),
  );
