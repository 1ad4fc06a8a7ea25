import { resolve } from "node:path";
import { Command } from "commander";
import { LabError } from "../../hosts/errors.ts";
import { digestOf } from "../../hosts/etcd/keys.ts";
import { saveBackup } from "../../operate/backup/backup.ts";
import {
  backupsFolder,
  pruneBackups,
  refuseExistingFile,
} from "../../operate/backup/backupFile.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { indentedJson } from "../terminal/json.ts";
import { wholeNumber } from "../terminal/numbers.ts";

interface Options {
  readonly keep?: number;
  readonly json?: true;
}

export const backupCommand = (): Command =>
  new Command("backup")
    .summary("copy the etcd cluster of an environment into a file")
    .description(
      "Copies both keyspaces of the etcd cluster, v2 and v3, from one member into " +
        "one file. Without a quorum, the backup may lack the latest writes. The file " +
        "is written only after a scratch member has started from the copy and holds " +
        "the same keys. The file has no password and is readable by its owner only. " +
        "Exit codes: 0 the backup is good, 2 no backup was written.",
    )
    .argument("<environment>", "stack of this project")
    .argument("[file]", "file to write (default: .dockernet/backups/ENVIRONMENT/etcd-TIME.tar)")
    .option(
      "--keep <number>",
      "keep only the newest backups of the default folder",
      wholeNumber(1, 1e9),
    )
    .option("--json", "print the result as JSON")
    .action(backup);

async function backup(
  environment: string,
  given: string | undefined,
  { keep, json }: Options,
): Promise<void> {
  await requireEngine(environment);
  if (given !== undefined && keep !== undefined) {
    throw new LabError(
      "--keep only applies to backups in the default folder; leave out the file argument",
    );
  }
  const file = given === undefined ? undefined : resolve(given);
  if (file) refuseExistingFile(file);
  const report = (line: string) => (json ? undefined : console.log(`backup: ${line}`));
  const { taken, hadQuorum, target, bytes } = await saveBackup(
    environment,
    await readOutputs(environment),
    report,
    {
      file,
    },
  );
  // A backup taken while etcd had no quorum may be stale, so don't prune the older backups, which
  // may be complete.
  const removed =
    keep === undefined || !hadQuorum ? [] : pruneBackups(backupsFolder(environment), keep);
  if (json) {
    const { keys, data: _data, snapshot: _snapshot, ...about } = taken;
    const summary = { file: target, bytes, ...about, keys: digestOf(keys), hadQuorum, removed };
    console.log(indentedJson(summary));
  }
  if (!hadQuorum)
    report(`to continue from that member: npx lab recover ${environment} --from ${taken.source}`);
  for (const each of removed) report(`removed ${each}`);
}
