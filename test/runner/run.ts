import { join } from "node:path";
import * as z from "zod";
import { compose } from "../../toolchain/compose.ts";
import { CHECKOUT_DATA_FOLDER, PROJECT } from "../../toolchain/environment.ts";
import { INTERRUPTED, interruption } from "../../toolchain/interruption.ts";
import { setUp } from "../../toolchain/machine.ts";
import { main } from "../../toolchain/main.ts";
import { runSetupSteps, SetupError } from "../../toolchain/step.ts";
import { type Tool, tools, VM_TOOLS } from "../../toolchain/tools.ts";
import { scratchFolder } from "../support/workshop.ts";
import { canMakeWorld } from "../support/world.ts";
import { type Arguments, readArguments } from "./arguments.ts";
import { runToolStages } from "./checks.ts";
import { sourceFingerprint, toolchainFingerprint } from "./conditions.ts";
import { type Result, showTimed, sum } from "./count.ts";
import {
  checkedInDurations,
  type Durations,
  expectedDurations,
  saveDurations,
} from "./durations.ts";
import { runInLanes, runInWorlds } from "./lanes.ts";
import type { Run } from "./mocha.ts";
import { type Phase, phasesOf } from "./phases.ts";
import { resultsIn, type SummaryResult } from "./results.ts";
import { inShard, Shard } from "./shards.ts";
import { readStored, store } from "./stored.ts";
import { expandStages, splitUnitTests, suitesOf, unmetRequirementResult } from "./suites.ts";
import { summary } from "./summary.ts";

const RESULTS = join(CHECKOUT_DATA_FOLDER, "test-results");
const LAST_RUN = join(RESULTS, "last-selection.json");

const Selection = z.object({ stages: z.array(z.string()).readonly(), shard: Shard.optional() });
type Selection = z.infer<typeof Selection>;

/** Extra tools to install, each with a pattern for the test files or stages that need them. */
const TOOLS: readonly (readonly [RegExp, readonly Tool[]])[] = [
  [/^lint$/, ["shellcheck", "shfmt"]],
  [/engine\/podman/, ["podman", "catatonit"]],
  [/engine\/graph-page/, ["chromium"]],
  [/practice-nodes\/practice-vm|\/vms\//, VM_TOOLS],
];

await main(async () => {
  process.chdir(PROJECT);
  const args = readArguments();
  const { mode, filter, isStrict } = args;
  const source = await sourceFingerprint(PROJECT);
  if (mode === "resume" && source === undefined)
    throw new SetupError("--resume needs a git clone, to notice changes");
  const { stages, shard } = selectionOf(args);
  const named = expandStages(stages);
  const selected = shard ? inShard(named, shard, checkedInDurations()) : named;
  const signal = interruption();
  process.env.TEST_FIXTURES = scratchFolder();
  const shown: SummaryResult[] = [];
  let toolchain: string | undefined;

  for (const phase of phasesOf(selected)) {
    if (!phase.isStatic)
      toolchain ??= await setUp(["curl", "nft", "python3", "shfmt", "tcpdump"], [compose]).then(
        toolchainFingerprint,
      );
    // A strict run must not resume from the result of a run that has excused a linter.
    const checkedWith = toolchain ?? (isStrict ? "static-strict" : "static");
    const results = resultsIn(RESULTS, { source, toolchain: checkedWith }, mode);
    const due = phase.names.filter(results.isDue);
    shown.push(
      ...phase.names
        .filter((name) => !due.includes(name))
        .flatMap((name) => results.kept(name) ?? []),
    );
    const onResult = (result: Result) => {
      console.log(showTimed(result));
      shown.push(results.record(result));
    };
    const refused = due.flatMap((name) => unmetRequirementResult(name) ?? []);
    // With --grep, do not fail the files that cannot run on this machine, because the pattern may
    // match none of their tests.
    if (mode !== "grep") refused.forEach(onResult);
    const possible = due.filter((name) => !refused.some((each) => each.name === name));
    if (possible.length > 0) {
      const beganSec = process.uptime();
      console.log(`\n${phase.title}: ${possible.length} to run`);
      await runPhase(phase, possible, expectedDurations(results), args, {
        filter,
        isStrict,
        signal,
        onResult,
      });
      console.log(`${phase.title}: ended after ${(process.uptime() - beganSec).toFixed(0)} s`);
    }
    if (signal.aborted || (phase.isQuick && sum(shown).failures.length > 0)) break;
  }

  if (args.savesDurations) saveDurations(shown);
  console.log(summary(shown, selected.length, process.uptime()));
  if (signal.aborted) {
    const flag = mode === "failed" ? "--failed" : "--resume";
    console.log(mode === "grep" ? "interrupted" : `interrupted; to go on: npm test -- ${flag}`);
    return INTERRUPTED;
  }
  const { passed, failures } = sum(shown);
  return failures.length > 0 || passed === 0 ? 1 : 0;
});

/**
 * Returns the stages and the shard to run, and stores them so that a later `--resume` without
 * arguments can continue the same run.
 */
function selectionOf({ stages, shard, mode }: Arguments): Selection {
  if (stages) {
    if (mode === "whole" || mode === "resume") store(LAST_RUN, { stages, shard });
    return { stages, shard };
  }
  const last = readStored(LAST_RUN, Selection);
  if (!last)
    throw new SetupError(
      "there is no run to resume; name a tier, as in npm test -- --all --resume",
    );
  const resumed = shard ?? last.shard;
  const part = resumed ? `, shard ${resumed.number}/${resumed.count}` : "";
  console.log(`resuming ${last.stages.join(" ")}${part}`);
  return { stages: last.stages, shard: resumed };
}

async function runPhase(
  { runs }: Phase,
  names: readonly string[],
  durations: Durations,
  { lanes, isSerial }: Arguments,
  run: Run,
): Promise<void> {
  const wanted = TOOLS.flatMap(([pattern, own]) =>
    names.some((name) => pattern.test(name)) ? own : [],
  );
  if (wanted.length > 0) await runSetupSteps([[tools(wanted)]]);
  if (runs === "checks") return runToolStages(names, run);
  if (runs === "unit") {
    const shares = splitUnitTests(names, lanes, durations);
    return runInLanes(shares, Array(shares.length).fill({}), run);
  }
  const suites = suitesOf(names, durations);
  const usesWorlds = runs === "lanes" && !isSerial && canMakeWorld();
  return usesWorlds ? runInWorlds(suites, lanes, run) : runInLanes(suites, [{}], run);
}
