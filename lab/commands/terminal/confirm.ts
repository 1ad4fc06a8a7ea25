import { createInterface } from "node:readline/promises";

/** True if standard input and output are both a terminal, so that a user can answer a prompt. */
export const isAtTerminal = (): boolean => Boolean(process.stdin.isTTY && process.stdout.isTTY);

/** Asks the user a question, and returns true for yes. Returns false if there is no terminal. */
export async function askToProceed(question = "Proceed?"): Promise<boolean> {
  if (!isAtTerminal()) {
    console.log("Nothing changed: not a terminal; pass --yes to confirm");
    return false;
  }
  return /^y(es)?$/i.test(await answerTo(`${question} [y/N]`));
}

/** Asks at the terminal, and returns the line that the user has typed. */
export async function answerTo(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    return (await terminal.question(`\n${question} `)).trim();
  } catch (error) {
    // Ctrl-C or Ctrl-D at the prompt raises an AbortError, which counts as no answer.
    if ((error as Error).name === "AbortError") return "";
    throw error;
  } finally {
    terminal.close();
  }
}
