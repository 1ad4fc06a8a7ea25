import { Command, Option } from "commander";
import { networkSourceOf } from "../../etcd/networks.ts";
import {
  cannotRestore,
  describeMemberState,
  planRestore,
  type RestorePlan,
  restoreSteps,
} from "../../etcd/restorePlan.ts";
import { releaseEndpoints } from "../../operate/repair/endpoints.ts";
import { clusterOfLab } from "../../operate/repair/members.ts";
import { rebuild } from "../../operate/repair/rebuild.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { readExport } from "../../operate/state/stackExport.ts";
import { verify } from "../../verify/checks/verify.ts";
import { hasStore } from "../../verify/declared/outputs.ts";
import { recover } from "../recover/run.ts";
import { indentedJson } from "../terminal/json.ts";
import { outliveReader } from "../terminal/pipe.ts";
import { resultTable, tally } from "../terminal/results.ts";
import { withProgress } from "../terminal/statusLine.ts";
import {
  asRestoreCommand,
  carryOutRestore,
  isConfirmed,
  type RestoreOptions,
  report,
} from "./run.ts";

/**
 * The name of the lab that a restore of etcd affects, because that lab's Docker engines store their
 * networks in etcd.
 */
const ETCD_LAB = "overlay";

interface Options extends RestoreOptions {
  readonly json?: true;
}

export function restoreCommand(): Command {
  const command = new Command("restore")
    .summary("bring the etcd cluster of an environment back from a backup")
    .description(
      "Shows what is left of the etcd cluster and a restore plan, carries out the " +
        "plan once confirmed, and runs every check. All members start again from " +
        "the backup, as a new cluster; their old data is set aside. Exit codes: 0 " +
        "every check passes, 1 a check fails or nothing was restored yet, 2 the " +
        "backup cannot be restored.",
    )
    .argument("<environment>", "stack of this project");
  return asRestoreCommand(command)
    .addOption(new Option("--json", "show the plan only, as JSON").conflicts("yes"))
    .action(async (environment: string, file: string | undefined, options: Options) => {
      outliveReader();
      process.exitCode = await run(environment, file, options);
    });
}

async function run(
  environment: string,
  file: string | undefined,
  options: Options,
): Promise<number> {
  await requireEngine(environment);
  const outputs = await readOutputs(environment);
  const cluster = clusterOfLab(environment, outputs);
  const plan = await withProgress(report, (progress) => planRestore(cluster, file, progress));
  const origin = plan.backup.manifest.environment;
  if (origin !== environment)
    throw cannotRestore(plan.file, [`it is a backup of the environment ${origin}`]);
  const steps = [
    ...restoreSteps(plan.members),
    "run every check, and repair the engines' networks if some fail",
  ];
  if (options.json) {
    console.log(planJson(plan, steps));
    return 1;
  }
  const heading = `Environment ${environment}, restore of its etcd cluster:`;
  if (!(await isConfirmed(heading, plan, steps, options))) return 1;

  const { resources } = await readExport(environment);
  const networks = hasStore(outputs) ? await networkSourceOf(plan, resources) : "backup";
  await carryOutRestore(plan, resources, networks, options);
  if (networks === "none") await rebuild(environment, [ETCD_LAB], "everything");
  else await releaseEndpoints(outputs);
  return checkAndRepair(environment);
}

async function checkAndRepair(environment: string): Promise<number> {
  const firstResults = await verify(await readOutputs(environment));
  const results = firstResults.every(({ passed }) => passed)
    ? firstResults
    : (await recover(environment, [])).results;
  const failed = results.filter(({ passed }) => !passed);
  if (failed.length > 0) console.log(`\n${resultTable(failed)}`);
  console.log(`\nEnvironment ${environment} restored: ${tally(results)}`);
  return failed.length === 0 ? 0 : 1;
}

const planJson = (
  { cluster, file, backup, members, risks }: RestorePlan,
  steps: readonly string[],
): string =>
  indentedJson({
    environment: cluster.origin,
    file,
    manifest: backup.manifest,
    members: members.map(describeMemberState),
    risks,
    steps,
  });
