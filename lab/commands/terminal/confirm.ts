import { createInterface } from "node:readline/promises";

/** True if standard input and output are both a terminal, so that a user can answer a prompt. */
export const isAtTerminal = (): boolean => Boolean(process.stdin.isTTY && process.stdout.isTTY);

/** Asks the user a question, and returns true for yes. Returns false if there is no terminal. */
export async function askToProceed(question = "Proceed?"): Promise<boolean> {
  if (!isAtTerminal()) {
    console.log("Nothing changed: not a terminal; pass --yes to confirm");
    return false;
  }
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    return /^y(es)?$/i.test(await terminal.question(`\n${question} [y/N] `));
  } catch (error) {
    // Ctrl-C or Ctrl-D at the prompt raises an AbortError, which counts as "no".
    if ((error as Error).name === "AbortError") return false;
    throw error;
  } finally {
    terminal.close();
  }
}
