import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../toolchain/environment.ts";
import type { Terminal } from "./terminal.ts";

/**
 * The lessons, in the order of the course. Each has a page in docs/course/ and a program in
 * examples/.
 */
export const LESSONS = [
  "namespaces",
  "bridge",
  "links",
  "ports",
  "isolation",
  "counter",
  "overlay",
  "quorum",
  "swarm",
  "macvlan",
  "app",
] as const;

const BLOCK = /(?<=^```(console|sh)\n)[\s\S]*?(?=^```$)/gm;
const EXAMPLE = /(?<=^```ts\n\/\/ (examples\/\S+)\n)[\s\S]*?(?=^```$)/gm;
const PROMPT = "$ ";

/**
 * Runs the commands of a page in order, and returns the page with their new output. In a `console`
 * block, a line that starts with `$ ` is a command, which may fail; its output follows. An `sh`
 * block shows no output, so all of it must succeed.
 */
export async function retell(page: string, terminal: Terminal): Promise<string> {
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
 * Fills each `ts` block that starts with `// examples/FILE` from that file, without its imports.
 */
export const withExamples = (page: string): string =>
  page.replace(EXAMPLE, (_, file: string) =>
    readFileSync(join(PROJECT, file), "utf8").replace(/^import [^;]*;\n+/gm, ""),
  );
