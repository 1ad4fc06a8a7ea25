import { once } from "node:events";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import {
  FRAME_BEGIN,
  FRAME_END,
  framedScript,
  type HostShell,
  openShell,
  TimeoutError,
  withoutNoise,
} from "../../components/internal/index.ts";

/** Returns a shell on a host, and a function that deletes its key files after the login. */
export type PrepareShell = () => Promise<{ shell: HostShell; removeKeys: () => void }>;

/** The script has ended, and its exit code and errors say why. */
class EndOfOutput extends Error {}

const NEWLINE = 10;

/** The output of a running script. The script waits while its output is not read. */
export class ScriptOutput {
  private readonly chunks: AsyncIterator<Buffer>;
  private rest: Buffer = Buffer.alloc(0);

  constructor(chunks: AsyncIterable<Buffer>) {
    this.chunks = chunks[Symbol.asyncIterator]();
  }

  async line(): Promise<string> {
    const pieces: Buffer[] = [];
    let end = this.rest.indexOf(NEWLINE);
    while (end < 0) {
      pieces.push(this.rest);
      await this.fetch();
      end = this.rest.indexOf(NEWLINE);
    }
    const line = Buffer.concat([...pieces, this.rest.subarray(0, end)]).toString();
    this.rest = this.rest.subarray(end + 1);
    if (line === FRAME_END) throw new EndOfOutput();
    return line;
  }

  async *bytes(count: number): AsyncGenerator<Buffer> {
    let missing = count;
    while (missing > 0) {
      if (this.rest.length === 0) await this.fetch();
      const piece = this.rest.subarray(0, missing);
      this.rest = this.rest.subarray(piece.length);
      missing -= piece.length;
      yield piece;
    }
  }

  async skipRest(): Promise<void> {
    while (!(await this.chunks.next()).done);
  }

  private async fetch(): Promise<void> {
    const { done, value } = await this.chunks.next();
    if (done) throw new EndOfOutput();
    this.rest = value;
  }
}

export interface Streaming {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** The script's standard input. */
  readonly input?: AsyncIterable<Buffer> | undefined;
}

/**
 * Runs a script whose input or output is too large for memory, over an SSH connection of its own.
 * Returns the result of `read`. Throws if the script fails, or prints less than `read` expects.
 */
export async function streamScript<T>(
  prepare: PrepareShell,
  script: string,
  { timeoutMs, signal, input }: Streaming,
  read: (output: ScriptOutput) => Promise<T>,
): Promise<T> {
  signal?.throwIfAborted();
  const { shell, removeKeys } = await prepare();
  const child = openShell(shell);
  const failure = new AbortController();
  const expire = () => failure.abort(new TimeoutError(`no end within ${timeoutMs / 1000} s`));
  const timer = setTimeout(expire, timeoutMs);
  const limit = AbortSignal.any(signal ? [signal, failure.signal] : [failure.signal]);
  const stopped = once(limit, "abort").then(() => Promise.reject(limit.reason));

  async function* inputChunks(): AsyncGenerator<Buffer> {
    try {
      yield* input ?? [];
    } catch (error) {
      failure.abort(error);
    }
  }
  const exchange = async (): Promise<{ readonly result: T } | undefined> => {
    const output = new ScriptOutput(child.stdout);
    child.stdin.write(framedScript(shell, script));
    try {
      // A shell reads ahead, so the input may follow only once the script runs.
      while ((await output.line()) !== FRAME_BEGIN);
      removeKeys();
      // A script that has failed takes no more input, and tells why.
      pipeline(inputChunks(), child.stdin).catch(() => undefined);
      const result = await read(output);
      await output.skipRest();
      return { result };
    } catch (error) {
      if (!(error instanceof EndOfOutput)) throw error;
      await output.skipRest();
      return undefined;
    }
  };
  try {
    const ended = Promise.all([exchange(), text(child.stderr), once(child, "close")]);
    const [exchanged, stderr, [code]] = await Promise.race([stopped, ended]);
    if (code === 0 && exchanged) return exchanged.result;
    const earlyEnd = new Error(`the script has ended early, with exit code ${code}`);
    throw withoutNoise(shell, Object.assign(earlyEnd, { stderr, code }));
  } finally {
    clearTimeout(timer);
    removeKeys();
    child.kill();
    for (const stream of child.stdio) stream?.destroy();
  }
}
