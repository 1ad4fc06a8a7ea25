import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { Command, Option } from "commander";
import { LabError } from "../../hosts/errors.ts";
import { formatKeyCounts } from "../../hosts/etcd/keys.ts";
import {
  type Backup,
  backupFileNames,
  backupsFolder,
  readBackup,
  unpackedBytes,
} from "../../operate/backup/backupFile.ts";
import { inspectRestoreTarget, restore } from "../../operate/backup/restore.ts";
import {
  backupHasNetworks,
  describeMemberState,
  isFromOtherCluster,
  type MemberInspection,
  restoreBlockers,
  restoreSteps,
  restoreWarnings,
} from "../../operate/backup/restorePlan.ts";
import { releaseEndpoints } from "../../operate/repair/endpoints.ts";
import { memberSessions } from "../../operate/repair/members.ts";
import { rebuild } from "../../operate/repair/rebuild.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { readExport } from "../../operate/state/stackExport.ts";
import { verify } from "../../verify/checks/verify.ts";
import { hasStore } from "../../verify/declared/outputs.ts";
import { recover } from "../recover/run.ts";
import { askToProceed } from "../terminal/confirm.ts";
import { indentedJson } from "../terminal/json.ts";
import { outliveReader } from "../terminal/pipe.ts";
import { resultTable, tally } from "../terminal/results.ts";

/**
 * The name of the lab that a restore of etcd affects, because that lab's Docker engines store their
 * networks in etcd.
 */
const ETCD_LAB = "overlay";

interface Options {
  readonly yes?: true;
  readonly dryRun?: true;
  readonly overwrite?: true;
  readonly json?: true;
}

export const restoreCommand = (): Command =>
  new Command("restore")
    .summary("bring the etcd cluster of an environment back from a backup")
    .description(
      "Shows what is left of the etcd cluster and a restore plan, carries out the " +
        "plan once confirmed, and runs every check. All members start again from " +
        "the backup, as a new cluster; their old data is set aside. Exit codes: 0 " +
        "every check passes, 1 a check fails or nothing was restored yet, 2 the " +
        "backup cannot be restored.",
    )
    .argument("<environment>", "stack of this project")
    .argument("[file]", "backup to restore (default: the newest in .dockernet/backups/ENVIRONMENT)")
    .option("--yes", "restore without asking")
    .option(
      "--overwrite",
      "restore although the cluster is healthy, or has keys that the backup lacks",
    )
    .addOption(new Option("--dry-run", "show the plan only").conflicts("yes"))
    .addOption(new Option("--json", "show the plan only, as JSON").conflicts("yes"))
    .action(async (environment: string, file: string | undefined, options: Options) => {
      outliveReader();
      process.exitCode = await run(environment, file, options);
    });

async function run(
  environment: string,
  given: string | undefined,
  options: Options,
): Promise<number> {
  await requireEngine(environment);
  const file = given === undefined ? newest(environment) : resolve(given);
  const backup = readBackup(file);
  const bytes = await unpackedBytes(backup);
  const outputs = await readOutputs(environment);
  const targets = memberSessions(environment, outputs);
  if (targets.length === 0)
    throw new LabError(
      `environment ${environment} has no etcd cluster; the labs etcd and overlay have one`,
    );
  const members = await Promise.all(targets.map(inspectRestoreTarget));
  const reasons = restoreBlockers(environment, backup, members, bytes);
  if (reasons.length > 0)
    throw new LabError(`${file} cannot be restored: ${reasons.join("; ")}; nothing was changed`);
  const risks = restoreWarnings(backup, members);
  console.log(
    options.json
      ? planJson(environment, file, backup, members, risks)
      : planText(file, backup, members, risks),
  );
  if (risks.length > 0 && !options.overwrite) {
    if (!options.json) console.log("\nNothing changed: pass --overwrite to restore anyway");
    return 1;
  }
  if (options.dryRun || options.json || !(options.yes || (await askToProceed()))) return 1;
  console.log("");
  const usesStore = hasStore(outputs);
  const healthyMember = usesStore ? targets.find((_, index) => members[index]?.healthy) : undefined;
  const backupHasCurrentNetworks =
    !isFromOtherCluster(backup, members) &&
    backupHasNetworks(backup, (await readExport(environment)).resources);
  const networkSource = healthyMember ?? (backupHasCurrentNetworks ? "backup" : "none");
  await restore(targets, backup, networkSource, (line) => console.log(`restore: ${line}`));
  if (healthyMember || backupHasCurrentNetworks) await releaseEndpoints(outputs);
  else if (usesStore) await rebuild(environment, [ETCD_LAB], "everything");
  const firstResults = await verify(await readOutputs(environment));
  const results = firstResults.every(({ passed }) => passed)
    ? firstResults
    : (await recover(environment, [])).results;
  const failed = results.filter(({ passed }) => !passed);
  if (failed.length > 0) console.log(`\n${resultTable(failed)}`);
  console.log(`\nEnvironment ${environment} restored: ${tally(results)}`);
  return failed.length === 0 ? 0 : 1;
}

function newest(environment: string): string {
  const folder = backupsFolder(environment);
  const name = existsSync(folder) ? backupFileNames(readdirSync(folder)).at(-1) : undefined;
  if (name) return join(folder, name);
  throw new LabError(
    `there is no backup in ${folder}; name a file written by npx lab backup ${environment}`,
  );
}

function planText(
  file: string,
  backup: Backup,
  members: readonly MemberInspection[],
  risks: readonly string[],
): string {
  const { environment, time, source, etcd, keys } = backup.manifest;
  return [
    `Environment ${environment}, restore of its etcd cluster:`,
    `Backup: ${file}`,
    `Taken: ${time} from ${source}, etcd ${etcd}, ${formatKeyCounts(keys)}`,
    ...members.map((each) => `Member: ${describeMemberState(each)}`),
    ...risks.map((risk) => `Risk: ${risk}`),
    "Plan:",
    ...restoreSteps(members).map((step, index) => `${index + 1}. ${step}`),
  ].join("\n");
}

const planJson = (
  environment: string,
  file: string,
  backup: Backup,
  members: readonly MemberInspection[],
  risks: readonly string[],
): string =>
  indentedJson({
    environment,
    file,
    manifest: backup.manifest,
    members: members.map(describeMemberState),
    risks,
    steps: restoreSteps(members),
  });
