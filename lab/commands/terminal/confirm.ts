import { createInterface } from "node:readline/promises";

/** Whether someone can see a question and answer it. */
export const isAtTerminal = (): boolean => Boolean(process.stdin.isTTY && process.stdout.isTTY);

/** Asks for confirmation on a terminal; without a terminal, the answer is no. */
export async function agreed(): Promise<boolean> {
  if (!isAtTerminal()) {
    console.log("Nothing changed: not a terminal; pass --yes to confirm");
    return false;
  }
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    return /^y(es)?$/i.test(await terminal.question("\nProceed? [y/N] "));
  } catch (error) {
    // Ctrl-C and Ctrl-D.
    if ((error as Error).name === "AbortError") return false;
    throw error;
  } finally {
    terminal.close();
  }
}
