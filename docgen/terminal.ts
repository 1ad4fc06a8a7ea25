import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import { PROJECT } from "../toolchain/environment.ts";

/**
 * Runs shell code and returns the combined standard output and standard error. The promise rejects
 * if the shell exits.
 */
export type Terminal = (code: string) => Promise<string>;

/** The time after which a lesson's shell is killed, so that a wait loop cannot hang forever. */
const LIMIT_MS = 20 * 60_000;
/**
 * iptables prints this warning on every call if another program has created rules with
 * iptables-legacy. The warning is removed from the lesson transcripts.
 */
const IPTABLES_WARNING = "# Warning: iptables-legacy tables present";
/**
 * A learner's `npx` runs on the distribution's Node.js. In a lesson's shell, `npx` runs on the
 * checkout's newer Node.js, which warns that Debian's npm 9 calls `url.parse`.
 */
const WITHOUT_NPM_WARNING = "--disable-warning=DEP0169";

/**
 * Opens a single shell in the project's checkout and passes the shell to `use`. All of a lesson's
 * commands share that shell, so shell variables persist as they do in a learner's terminal.
 */
export async function withTerminal<T>(
  env: NodeJS.ProcessEnv,
  use: (terminal: Terminal) => Promise<T>,
): Promise<T> {
  const inherited = { ...process.env, ...env };
  const NODE_OPTIONS = `${inherited.NODE_OPTIONS ?? ""} ${WITHOUT_NPM_WARNING}`;
  const shell = spawn("sh", {
    cwd: PROJECT,
    env: { ...inherited, NODE_OPTIONS },
    timeout: LIMIT_MS,
  });
  const lines = createInterface({ input: shell.stdout })[Symbol.asyncIterator]();
  const prompt = randomUUID();
  shell.stdin.write("exec 2>&1\n");

  const terminal: Terminal = async (code) => {
    shell.stdin.write(`{ ${code}\n} </dev/null\nprintf '\\n%s\\n' ${prompt}\n`);
    const printed: string[] = [];
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      if (line.value === prompt) return printed.join("\n").trimEnd();
      if (!line.value.startsWith(IPTABLES_WARNING)) printed.push(line.value.trimEnd());
    }
    throw new Error(`These commands failed:\n${code}\nOutput:\n${printed.join("\n")}`);
  };
  try {
    return await use(terminal);
  } finally {
    shell.stdin.destroy();
  }
}
