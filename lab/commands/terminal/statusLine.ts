import { printable } from "../../../components/internal/index.ts";
import type { Progress } from "../../etcd/cluster.ts";

export interface StatusLine {
  show(text: string): void;
  clear(): void;
}

/** Returns a line on standard error that each text replaces. Without a terminal, shows nothing. */
export function statusLine(stream: NodeJS.WriteStream = process.stderr): StatusLine {
  let shown = "";
  const show = (text: string): void => {
    if (!stream.isTTY || text === shown) return;
    shown = text;
    stream.cursorTo(0);
    stream.clearLine(0);
    // A text that wraps could not be replaced.
    stream.write(printable(text).slice(0, (stream.columns || 80) - 1));
  };
  return { show, clear: () => show("") };
}

/** Calls `work` with a progress that prints its reports with `print`, above a status line. */
export async function withProgress<T>(
  print: (line: string) => void,
  work: (progress: Progress) => Promise<T>,
): Promise<T> {
  const { show, clear } = statusLine();
  const report = (line: string): void => {
    clear();
    print(line);
  };
  return work({ show, report }).finally(clear);
}
