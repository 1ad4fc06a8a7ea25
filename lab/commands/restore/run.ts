import { type Command, Option } from "commander";
import { certificatesOf, type StoredResource } from "../../../components/internal/index.ts";
import { formatKeyCounts } from "../../etcd/keys.ts";
import type { NetworkSource } from "../../etcd/networks.ts";
import { restore } from "../../etcd/restore.ts";
import { describeMemberState, needsV2Lock, type RestorePlan } from "../../etcd/restorePlan.ts";
import { LabError } from "../../hosts/errors.ts";
import { handlingSignals } from "../../hosts/signals.ts";
import { askToProceed } from "../terminal/confirm.ts";
import { withProgress } from "../terminal/statusLine.ts";

export interface RestoreOptions {
  readonly yes?: true;
  readonly dryRun?: true;
  readonly overwrite?: true;
}

/** Adds what `lab restore` and `dockernet restore` have in common. */
export const asRestoreCommand = (command: Command): Command =>
  command
    .argument(
      "[file]",
      "backup, or file of etcdctl snapshot save (default: the newest in the default folder of backup)",
    )
    .option("--yes", "restore without asking")
    .option(
      "--overwrite",
      "restore although the cluster is healthy, or has keys that the backup lacks",
    )
    .addOption(new Option("--dry-run", "show the plan only").conflicts("yes"));

export const report = (line: string): void => console.log(`restore: ${line}`);

/** Prints a plan, and returns true if the user wants it to be carried out. */
export async function isConfirmed(
  heading: string,
  { file, backup, members, risks }: RestorePlan,
  steps: readonly string[],
  options: RestoreOptions,
): Promise<boolean> {
  const { time, source, etcd, keys } = backup.manifest;
  const origin = backup.isSnapshot
    ? `by ${source}, at the latest ${time}`
    : `${time} from ${source}, etcd ${etcd}`;
  const lines = [
    heading,
    `Backup: ${file}`,
    `Taken: ${origin}, ${formatKeyCounts(keys)}`,
    ...members.map((each) => `Member: ${describeMemberState(each)}`),
    ...risks.map((risk) => `Risk: ${risk}`),
    "Plan:",
    ...steps.map((step, index) => `${index + 1}. ${step}`),
  ];
  console.log(lines.join("\n"));
  if (risks.length > 0 && !options.overwrite) {
    console.log("\nNothing changed: pass --overwrite to restore anyway");
    return false;
  }
  return !options.dryRun && (options.yes ?? askToProceed());
}

/** Carries a plan out. A signal puts the former data back, and does not end the command. */
export async function carryOutRestore(
  { cluster, backup, members }: RestorePlan,
  state: readonly StoredResource[],
  networks: NetworkSource,
  { overwrite }: RestoreOptions,
): Promise<void> {
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupt = () => interruption.abort(new LabError("it was interrupted"));
  const locksV2 = members.some((member) => needsV2Lock(member, state));
  const access = certificatesOf(state, members[0]?.token ?? "")?.access ?? "";
  const overwrites = overwrite === true;
  const hosts = cluster.members;
  const request = { hosts, members, backup, networks, locksV2, access, overwrites, signal };
  console.log("");
  await handlingSignals(interrupt, () =>
    withProgress(report, (progress) => restore({ ...request, progress })),
  );
}
