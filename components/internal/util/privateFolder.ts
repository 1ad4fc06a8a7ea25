import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface PrivateFolder {
  readonly path: string;
  /** Deletes the private folder. Calling this function more than once is safe. */
  readonly remove: () => void;
  /** Lets this process exit without a call of `remove`. The folder is then deleted too. */
  readonly keepUntilExit: () => void;
}

/**
 * Shell code that waits for its standard input to close, which happens when this Node.js process
 * exits, and then deletes the folder.
 */
const REMOVE_AT_END = `trap '' HUP INT TERM; read -r _; rm -rf -- "$1"`;

/**
 * Creates a temporary folder for secrets, which is deleted no matter how this process exits. An
 * exit handler would not be enough, because Pulumi stops a program by sending SIGINT and then
 * SIGKILL to its process group. Instead, a shell in a separate session waits to delete the folder.
 */
export async function privateFolder(
  prefix: string,
  parent: string = tmpdir(),
): Promise<PrivateFolder> {
  const path = await mkdtemp(join(parent, prefix));
  const guard = spawn("sh", ["-c", REMOVE_AT_END, "sh", path], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  const remove = (): void => {
    try {
      rmSync(path, { recursive: true, force: true });
    } finally {
      guard.stdin?.destroy();
    }
  };
  await once(guard, "spawn").catch((error: Error) => {
    remove();
    throw error;
  });
  return { path, remove, keepUntilExit: () => guard.unref() };
}
