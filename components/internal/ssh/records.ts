/** The prefix of the records that serve.sh prints. */
const MARK = "<dockernet:session> ";
/** serve.sh prints no longer record. */
const RECORD_CHARACTERS = 512;
const NOISE_CHARACTERS = 100;

/** A line of serve.sh, which explains the kinds. */
export interface SessionRecord {
  readonly number: number;
  readonly kind: string;
  readonly text: string;
}

/**
 * Finds the records of serve.sh in the output of a login. The login shell and its background jobs
 * print to the same stream, so any amount of noise may precede a record on the record's line.
 */
export class RecordReader {
  private openLine = "";
  private lastNoise = "";

  /** The last line that is not a record. */
  get noise(): string {
    return (this.openLine.trim() || this.lastNoise).slice(0, NOISE_CHARACTERS);
  }

  /** Returns the records that end in this part of the stream. */
  read(part: string): SessionRecord[] {
    const lines = `${this.openLine}${part}`.split("\n");
    this.openLine = (lines.pop() ?? "").slice(-RECORD_CHARACTERS);
    return lines.flatMap((line) => {
      const start = line.indexOf(MARK);
      if (start < 0) {
        this.lastNoise = line.trim() || this.lastNoise;
        return [];
      }
      const [number, kind = "", ...words] = line.slice(start + MARK.length).split(" ");
      return { number: Number(number), kind, text: words.join(" ") };
    });
  }
}
