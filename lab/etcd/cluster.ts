import type { EtcdHost } from "../hosts/etcd/script.ts";

/** An etcd cluster of a lab, or of a user's own program. */
export interface OperatedCluster {
  /** The name that a backup records as its `environment`. */
  readonly origin: string;
  readonly members: readonly EtcdHost[];
  /** The folder for backups whose file the user has not named. */
  readonly backupsFolder: string;
  /** The commands that messages suggest. */
  readonly commands: Readonly<Record<"backup" | "recover" | "up" | "diagnose", string>>;
}

/** Where a long operation tells what it does. */
export interface Progress {
  /** Reports a step that is done. */
  report(line: string): void;
  /** Shows what is going on, in place of the text that was shown before. */
  show(text: string): void;
}

export const megabytes = (bytes: number): string => `${Math.floor(bytes / 1e6)} MB`;

/** Passes chunks on, and shows how many of `total` bytes have passed. */
export async function* withShownBytes(
  chunks: AsyncIterable<Buffer>,
  total: number,
  what: string,
  progress: Pick<Progress, "show">,
): AsyncGenerator<Buffer> {
  let passed = 0;
  for await (const chunk of chunks) {
    passed += chunk.length;
    progress.show(`${what}: ${megabytes(passed)} of ${megabytes(total)}`);
    yield chunk;
  }
}
