import { Command, Option } from "commander";
import type { Finding } from "../../../components/internal/index.ts";
import { planFor, type RepairPlan } from "../../operate/repair/plan.ts";
import { requireSettings } from "../../operate/state/environments.ts";
import { askToProceed } from "../terminal/confirm.ts";
import { indentedJson } from "../terminal/json.ts";
import { outliveReader } from "../terminal/pipe.ts";
import { resultTable, tally } from "../terminal/results.ts";
import { listed, numbered } from "../terminal/steps.ts";
import { type RecoveryResult, recover } from "./run.ts";

interface Options {
  readonly yes?: true;
  readonly dryRun?: true;
  readonly json?: true;
  readonly move?: true;
  readonly newNodes?: true;
  readonly from?: string;
}

export const recoverCommand = (): Command =>
  new Command("recover")
    .summary("repair an environment after an interrupted run, lost state or manual changes")
    .description(
      "Shows the faults of an environment and a repair plan, carries out the plan " +
        "once confirmed, and runs every check. Objects that the environment does " +
        "not own are never changed; each is listed with the command that removes " +
        "it. Exit codes: 0 every check passes, 1 a check fails or repairs are " +
        "pending, 2 the environment could not be inspected.",
    )
    .argument("<environment>", "stack of this project")
    .option("--yes", "carry out the plan without asking")
    .option("--move", "recreate the environment on the current engine if it is on another engine")
    .option(
      "--new-nodes",
      "if all else fails, recreate the practice nodes without the data on them, after a backup of etcd",
    )
    .option(
      "--from <member>",
      "after etcd has lost its quorum for good or has split, back up this member and continue from its data",
    )
    .addOption(new Option("--dry-run", "show the plan only").conflicts("yes"))
    .addOption(new Option("--json", "show the plan only, as JSON").conflicts("yes"))
    .action(async (environment: string, options: Options) => {
      outliveReader();
      process.exitCode = await run(environment, options);
    });

async function run(environment: string, options: Options, afterDrill = false): Promise<number> {
  const { yes, dryRun, json, move, newNodes, from } = options;
  requireSettings(environment);
  const plan = await planFor(environment, { moves: move, from, afterDrill });
  console.log(json ? planJson(environment, plan) : planText(environment, plan));
  const { steps, first } = plan;
  if (steps.length === 0) return first.length > 0 ? 1 : 0;
  if (dryRun || json || !(yes || (await askToProceed()))) return 1;
  await plan.refuseNewRun();
  if (steps[0]?.id === "drill") {
    await steps[0].repair?.();
    return run(environment, options, true);
  }
  const recovered = await recover(environment, steps, newNodes);
  console.log(`\n${outcome(environment, recovered)}`);
  return recovered.results.every(({ passed }) => passed) ? 0 : 1;
}

function planText(environment: string, { steps, first, foreign, checks }: RepairPlan): string {
  if (first.length > 0) {
    const lines = first.map((finding) => listed("- ", finding));
    const head = `Environment ${environment} needs manual fixes first:`;
    return [head, ...lines, `Then: npx lab recover ${environment}`, ...foreignText(foreign)].join(
      "\n",
    );
  }
  if (steps.length === 0)
    return `Environment ${environment}: ${checks} checks pass, nothing to recover`;
  const lines = numbered(steps);
  return [`Environment ${environment}, repair plan:`, ...lines, ...foreignText(foreign)].join("\n");
}

const planJson = (environment: string, { steps, first, foreign }: RepairPlan): string =>
  indentedJson({
    environment,
    first: first.map(({ id, what, caution, fix }) => ({ id, what, caution, fix })),
    steps: steps.map(({ id, what, caution, fix }) => ({ id, found: what, caution, does: fix })),
    foreign: foreign.map(({ id, what, fix }) => ({ id, what, fix })),
  });

function outcome(environment: string, { results, foreign }: RecoveryResult): string {
  const failed = results.filter(({ passed }) => !passed);
  if (failed.length === 0) return `Environment ${environment} recovered: ${tally(results)}`;
  return [resultTable(failed), "", tally(results), ...foreignText(foreign)].join("\n");
}

const foreignText = (foreign: readonly Finding[]): string[] =>
  foreign.length === 0
    ? []
    : [
        "Not created by this project, so kept. If these objects cause the failures, " +
          "remove them and run recover again:",
        ...foreign.map(({ what, fix }) => `- ${what}\n  Fix: ${fix}`),
      ];
