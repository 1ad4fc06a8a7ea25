import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../components/internal/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";

/**
 * A shell command that writes the Git checkout in `$1` to standard output as a tar archive. The
 * archive includes uncommitted changes and omits the files that Git ignores.
 */
export const PACK = `git -C "$1" ls-files -z --cached --others --exclude-standard --deduplicate |
  tar -c -C "$1" --null --ignore-failed-read --files-from -`;

/** Copies this checkout into a folder, with uncommitted changes and without ignored files. */
export async function copyCheckout(folder: string): Promise<void> {
  await run("sh", ["-euc", `${PACK} | tar -x -C "$2"`, "sh", PROJECT, folder]);
}

/**
 * Copies this checkout, with uncommitted changes, into a temporary folder. The copy shares this
 * checkout's node_modules through a symlink, but `npm run setup` has not run in the copy.
 */
export async function makeClone(): Promise<{
  readonly folder: string;
  readonly remove: () => void;
}> {
  const folder = mkdtempSync(join(tmpdir(), "dockernet-clone-"));
  await copyCheckout(folder);
  symlinkSync(join(PROJECT, "node_modules"), join(folder, "node_modules"));
  return { folder, remove: () => rmSync(folder, { recursive: true }) };
}
