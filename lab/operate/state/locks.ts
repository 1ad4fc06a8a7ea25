import { readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { contentProblem, filesIn, locksFolder } from "../../../toolchain/fileBackend.ts";
import type { Lock } from "../../recovery/locks.ts";

/** The content of a Pulumi lock file (see pkg/backend/diy/lock.go in Pulumi's source). */
const Content = z.object({
  pid: z.int(),
  username: z.string(),
  hostname: z.string(),
  timestamp: z.coerce.date(),
});

/**
 * Reads a stack's lock files from a file backend, since no `pulumi` command lists locks. Pulumi
 * Cloud needs no equivalent, because its locks expire by themselves.
 */
export function readLocks(backend: string, stack: string): Lock[] {
  const folder = locksFolder(backend, stack);
  return filesIn(folder)
    .filter((name) => name.endsWith(".json"))
    .flatMap((name) => readLock(join(folder, name)) ?? []);
}

function readLock(file: string): Lock | undefined {
  try {
    const {
      pid,
      username: user,
      hostname: host,
      timestamp,
    } = Content.parse(JSON.parse(readFileSync(file, "utf8")));
    return { file, since: timestamp, owner: { pid, user, host } };
  } catch (error) {
    const broken = statSync(file, { throwIfNoEntry: false });
    if (broken === undefined) return undefined;
    contentProblem(error);
    return { file, since: broken.mtime };
  }
}

export async function removeLock({ file }: Lock): Promise<void> {
  for (const each of [file, `${file}.attrs`]) rmSync(each, { force: true });
}
