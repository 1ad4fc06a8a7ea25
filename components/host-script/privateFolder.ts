import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface PrivateFolder {
  readonly path: string;
  /** May be called more than once. */
  readonly remove: () => void;
}

/** Its standard input ends when this process does. */
const REMOVE_AT_END = `trap '' HUP INT TERM; read -r _; rm -rf -- "$1"`;

/**
 * A temporary folder for secrets, which is removed however this process ends. Pulumi ends a program
 * by sending SIGINT and then SIGKILL to its process group, so a handler would not do: a shell in
 * another session waits to remove it.
 */
export async function privateFolder(prefix: string): Promise<PrivateFolder> {
  const path = await mkdtemp(join(tmpdir(), prefix));
  const guard = spawn("sh", ["-c", REMOVE_AT_END, "sh", path], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  const remove = (): void => {
    rmSync(path, { recursive: true, force: true });
    guard.stdin?.destroy();
  };
  await once(guard, "spawn").catch((error: Error) => {
    remove();
    throw error;
  });
  return { path, remove };
}
