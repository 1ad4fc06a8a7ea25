import type { SessionRecord } from "./records.ts";

export const ANSWER_LIMIT_MIB = 128;
/** base64 needs four characters for three bytes. */
const LIMIT_CHARACTERS = 4 * Math.ceil((ANSWER_LIMIT_MIB * 2 ** 20) / 3);

/** Collects the records that carry the output of one question. */
export class Answer {
  private readonly pieces = { out: [] as string[], err: [] as string[] };
  private characters = 0;
  private lineCount = 0;
  private readonly totals = new Map<string, number>();
  private readonly onLine: ((line: string) => void) | undefined;

  constructor(onLine?: (line: string) => void) {
    this.onLine = onLine;
  }

  add({ kind, text }: Pick<SessionRecord, "kind" | "text">): void {
    if (kind === "out" || kind === "err") {
      this.pieces[kind].push(text);
      this.characters += text.length;
    } else if (kind === "line") {
      this.lineCount += 1;
      this.onLine?.(text);
    } else if (kind === "total") {
      const [stream = "", total] = text.split(" ");
      this.totals.set(stream, Number(total));
    }
  }

  get isTooLong(): boolean {
    return this.characters > LIMIT_CHARACTERS;
  }

  /** Returns undefined unless everything that the host has sent has arrived. */
  outputs(): { readonly stdout: Buffer; readonly stderr: Buffer } | undefined {
    const out = this.pieces.out.join("");
    const err = this.pieces.err.join("");
    const hasOut = this.onLine
      ? this.totals.get("line") === this.lineCount
      : this.totals.get("out") === out.length;
    if (!hasOut || this.totals.get("err") !== err.length) return undefined;
    return { stdout: Buffer.from(out, "base64"), stderr: Buffer.from(err, "base64") };
  }
}
