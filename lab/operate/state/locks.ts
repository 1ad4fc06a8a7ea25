import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { contentProblem, filesIn, locksFolder } from "../../../toolchain/fileBackend.ts";
import { isPulumiCli, type Process } from "../../hosts/processes.ts";

/** The content of a Pulumi lock file (see pkg/backend/diy/lock.go in Pulumi's source). */
const Content = z.object({
  pid: z.int(),
  username: z.string(),
  hostname: z.string(),
  timestamp: z.coerce.date(),
});

export interface Lock {
  readonly file: string;
  /** The time at which the lock was taken. */
  readonly since: Date;
  /** The process that took the lock. Undefined if the lock file cannot be parsed. */
  readonly owner?: { readonly pid: number; readonly user: string; readonly host: string };
}

/**
 * How much later than its lock a process may appear to have started, because the kernel reports
 * process start times imprecisely.
 */
const SLACK_MS = 2000;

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

/**
 * Returns the running Pulumi process that holds a local lock. The process must have started before
 * the lock was taken, which rules out a reused process id.
 */
export const lockHolder = ({ owner, since }: Lock, all: readonly Process[]): Process | undefined =>
  all.find(
    (each) =>
      each.pid === owner?.pid && isPulumiCli(each) && each.started <= since.getTime() + SLACK_MS,
  );
