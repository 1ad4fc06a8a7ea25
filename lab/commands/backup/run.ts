import { resolve } from "node:path";
import type { Command } from "commander";
import { type SavedBackup, saveBackup } from "../../etcd/backup.ts";
import { pruneBackups } from "../../etcd/backupFolder.ts";
import type { OperatedCluster } from "../../etcd/cluster.ts";
import { LabError } from "../../hosts/errors.ts";
import { indentedJson } from "../terminal/json.ts";
import { wholeNumber } from "../terminal/numbers.ts";
import { withProgress } from "../terminal/statusLine.ts";

export interface BackupOptions {
  readonly keep?: number;
  readonly json?: true;
}

/** Adds what `lab backup` and `dockernet backup` have in common. */
export const asBackupCommand = (command: Command, defaultFolder: string): Command =>
  command
    .description(
      "Copies the keys of the etcd cluster, v2 and v3, from one member into " +
        "one file. The backup is doubtful unless most members agree with that member. The file " +
        "is written only after a scratch member has started from the copy and holds " +
        "the same keys. The file has no password and is readable by its owner only. " +
        "Exit codes: 0 the backup is good, 1 it is doubtful, 2 no backup was written.",
    )
    .argument("[file]", `file to write (default: ${defaultFolder}/etcd-TIME.tar)`)
    .option(
      "--keep <number>",
      "keep only the newest backups of the default folder",
      wholeNumber(1, 1e9),
    );

export async function backUp(
  cluster: OperatedCluster,
  given: string | undefined,
  { keep, json }: BackupOptions,
): Promise<SavedBackup> {
  if (given !== undefined && keep !== undefined) {
    throw new LabError(
      "--keep only applies to backups in the default folder; leave out the file argument",
    );
  }
  const report = (line: string) => (json ? undefined : console.log(`backup: ${line}`));
  const options = { file: given === undefined ? undefined : resolve(given) };
  const saved = await withProgress(report, (progress) => saveBackup(cluster, progress, options));
  const { file, bytes, manifest, hadQuorum } = saved;
  // A doubtful backup may be stale, and the older backups may be complete.
  const prunes = keep !== undefined && !manifest.doubt;
  const removed = prunes ? pruneBackups(cluster.backupsFolder, keep, file) : [];
  const { format: _format, files: _files, ...about } = manifest;
  if (json) console.log(indentedJson({ file, bytes, ...about, hadQuorum, removed }));
  for (const each of removed) report(`removed ${each}`);
  if (manifest.doubt) {
    const { diagnose } = cluster.commands;
    console.error(
      `error: ${file} is doubtful: ${manifest.doubt}. No older backup was removed; ${diagnose} says more`,
    );
    process.exitCode = 1;
  }
  return saved;
}
