import { PROJECT } from "../../toolchain/environment.ts";
import { INTERRUPTED, interruption } from "../../toolchain/interruption.ts";
import { setUp } from "../../toolchain/machine.ts";
import { main } from "../../toolchain/main.ts";
import { bring } from "../../toolchain/step.ts";
import { type Tool, tools, VM_TOOLS } from "../../toolchain/tools.ts";
import { canMakeWorld } from "../support/world.ts";
import { readArguments } from "./arguments.ts";
import { CHECKS } from "./checks.ts";
import { type Count, type Result, show, sum, summary, timed } from "./count.ts";
import { inLanes } from "./lanes.ts";
import { type Run, runSuite } from "./mocha.ts";
import { type Suite, suitesOf } from "./suites.ts";
import { QUICK } from "./tiers.ts";

/** The stages that need neither an engine nor Pulumi, and so do not wait for the set-up. */
const STATIC = ["lint", "types"];

/** Runs the quick stages one by one, and the others only if those pass. */
await main(async () => {
  process.chdir(PROJECT);
  const { stages, filter, lanes } = readArguments();
  const run = { filter, signal: interruption() };
  const quick = QUICK.filter((stage) => stages.includes(stage));
  const slow = stages.filter((stage) => !QUICK.includes(stage));
  const results: Result[] = [];
  let isSetUp: Promise<void> | undefined;
  for (const group of [...quick.map((stage) => [stage]), slow]) {
    if (run.signal.aborted || sum(results).failures.length > 0) break;
    if (group.includes("lint")) await bring([[tools(["shellcheck", "shfmt"])]]);
    if (!group.every((stage) => STATIC.includes(stage)))
      isSetUp ??= setUp(["curl", "nft", "python3", "shfmt", "tcpdump"]);
    await isSetUp;
    results.push(...(await runStages(group, lanes, run)));
  }
  if (run.signal.aborted) return INTERRUPTED;
  console.log(summary(results));
  const { passed, failures } = sum(results);
  return failures.length > 0 || passed === 0 ? 1 : 0;
});

/** A name, and what counts its tests. */
type Part = readonly [name: string, count: (run: Run) => Promise<Count>];

async function runStages(stages: readonly string[], lanes: number, run: Run): Promise<Result[]> {
  const checks = Object.entries(CHECKS).filter(([name]) => stages.includes(name));
  const suites = suitesOf(stages.filter((stage) => !(stage in CHECKS)));
  await bringLargeTools(suites);
  const isParallel = lanes > 1 && suites.length > 1 && !stages.includes("vms") && canMakeWorld();
  if (isParallel) return inLanes(suites, lanes, run, () => inTurn(checks, run));
  return inTurn([...checks, ...suites.map((suite): Part => [suite.name, () => runSuite(suite, run)])], run);
}

/** Runs parts one after the other, on this terminal. */
async function inTurn(parts: readonly Part[], run: Run): Promise<Result[]> {
  const results: Result[] = [];
  for (const [name, count] of parts) {
    if (run.signal.aborted) break;
    console.log(`\n${name}`);
    const result = await timed(name, count(run));
    console.log(`${name}: ${show(result)} in ${result.seconds.toFixed(1)} s`);
    results.push(result);
  }
  return results;
}

/** The browser and QEMU, which only some tests need. */
async function bringLargeTools(suites: readonly Suite[]): Promise<void> {
  const has = (pattern: RegExp) => suites.some(({ name }) => pattern.test(name));
  const wanted: Tool[] = [
    ...(has(/graph-page/) ? (["chromium"] as const) : []),
    ...(has(/practice-vm|\/vms\//) ? VM_TOOLS : []),
  ];
  if (wanted.length > 0) await bring([[tools(wanted)]]);
}
