import { setTimeout } from "node:timers/promises";
import { LabError } from "../../hosts/errors.ts";
import type { Finding } from "../../hosts/finding.ts";
import { isHeld, lossSteps } from "../../operate/repair/managers.ts";
import { lostQuorum } from "../../operate/repair/members.ts";
import { damageSteps, isAcrossHosts, labsOf, update } from "../../operate/repair/plan.ts";
import { hasNodes, rebuild, renewNodes } from "../../operate/repair/rebuild.ts";
import { findSwarm } from "../../operate/repair/swarmNodes.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { slowest } from "../../verify/checks/probe.ts";
import type { CheckResult } from "../../verify/checks/verify.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { foreigners } from "../../verify/findings/foreign.ts";
import { verifyInSight } from "../terminal/progress.ts";

/** Time between two rounds of the checks that fail, in ms. */
const AGAIN_MS = 10_000;
/**
 * How long checks may fail before their lab is recreated, in ms; across hosts, until tasks run
 * again.
 */
const PATIENCE_MS = { here: 10_000, acrossHosts: 90_000 };

/**
 * The lab etcd has nothing that could be recreated without its data, and a user's containers may
 * have data outside of volumes.
 */
const NEVER_RECREATED = ["etcd", "app"];

/** What a round of checks found. */
interface Round {
  readonly outputs: Outputs;
  readonly results: readonly CheckResult[];
}

/** The result of a repair. */
export interface RecoveryResult {
  readonly results: readonly CheckResult[];
  /** Objects of other owners that may cause the checks that still fail. */
  readonly foreign: readonly Finding[];
}

/**
 * Runs the steps of a plan, prints each, and runs all checks at the end. With `newNodes`, practice
 * nodes may lose their data.
 */
export async function recover(
  environment: string,
  steps: readonly Finding[],
  newNodes = false,
): Promise<RecoveryResult> {
  for (const [index, { fix, repair }] of steps.entries()) {
    if (!repair) continue;
    console.log(`\n${index + 1}. ${fix}`);
    await repair();
  }
  let last = await prove(environment);
  const end = async () => ({
    results: last.results,
    foreign: await foreigners(environment, last.outputs, last.results),
  });
  const number = steps.length > 0 ? `${steps.length}. ` : "";
  /** Does nothing once all checks pass. */
  const mend = async ({ what, fix, repair }: Pick<Finding, "what" | "fix" | "repair">) => {
    if (hasPassed(last)) return;
    console.log(`\n${number}${what}: ${fix}`);
    await repair?.();
    last = await prove(environment);
  };
  // Some faults show only now that the hosts run.
  const later = hasPassed(last) ? [] : await damageSteps(environment, last.outputs);
  const repairs = later.filter(({ repair }) => repair);
  for (const { what, fix, repair } of repairs) {
    console.log(`\n${number}${what}: ${fix}`);
    await repair?.();
  }
  if (repairs.length > 0 || (steps.length === 0 && !hasPassed(last))) {
    await update(environment);
    last = await prove(environment);
  }
  if (!hasPassed(last)) last = await settled(last);
  if (hasPassed(last)) return end();

  /** What keeps a lab from being recreated. */
  const holds: Readonly<Record<string, Finding | undefined>> = {
    swarm: lossSteps(environment, await findSwarm(environment, last.outputs)).find(isHeld),
    overlay: await lostQuorum(environment, last.outputs),
  };
  for (const held of Object.values(holds)) if (held) console.log(`\n${held.what}: ${held.fix}`);
  const labs = labsOf(failedIn(last)).filter(
    (lab) => !holds[lab] && !NEVER_RECREATED.includes(lab),
  );
  const what = "checks still fail";
  for (const extent of ["containers", "everything"] as const) {
    const repair = () => rebuild(environment, labs, extent);
    if (labs.length > 0)
      await mend({ what, fix: `recreates ${extent} of ${labs.join(", ")}`, repair });
  }
  if (holds.swarm || !isAcrossHosts(failedIn(last)) || !(await hasNodes(environment))) return end();
  if (newNodes) {
    const repair = () => renewNodes(environment, last.outputs);
    await mend({ what, fix: "recreates the practice nodes, with everything on them", repair });
  } else {
    const fix = `npx lab recover ${environment} --new-nodes`;
    console.log(
      `\nThe practice nodes are kept, with the data on them. If it is not needed: ${fix}`,
    );
  }
  return end();
}

/**
 * Runs the checks that failed again until all pass, or some have failed for long: a host that
 * answers late on a busy machine, or a swarm that still places its tasks, is no reason to recreate
 * it.
 */
async function settled(round: Round): Promise<Round> {
  const failed = failedIn(round);
  const patienceMs =
    (isAcrossHosts(failed) ? PATIENCE_MS.acrossHosts : PATIENCE_MS.here) *
    slowest(round.outputs.hosts);
  const ids = failed.map(({ check }) => check.id).join(", ");
  console.log(
    `\nwaiting up to ${Math.round(patienceMs / 1_000)} s for ${failed.length} checks that still fail (${ids})`,
  );
  const end = Date.now() + patienceMs;
  let last = round;
  do {
    await setTimeout(AGAIN_MS);
    last = await proveAgain(last);
  } while (!hasPassed(last) && Date.now() < end);
  return last;
}

/** Runs the checks that failed once more. */
async function proveAgain({ outputs, results }: Round): Promise<Round> {
  const again = await verifyInSight({
    ...outputs,
    checks: failedIn({ results }).map(({ check }) => check),
  });
  const latest = new Map(again.map((result) => [result.check.id, result]));
  return { outputs, results: results.map((result) => latest.get(result.check.id) ?? result) };
}

const failedIn = ({ results }: { readonly results: readonly CheckResult[] }): CheckResult[] =>
  results.filter(({ passed }) => !passed);

const hasPassed = (round: { readonly results: readonly CheckResult[] }): boolean =>
  failedIn(round).length === 0;

async function prove(environment: string): Promise<Round> {
  const outputs = await readOutputs(environment).catch((error: Error) => {
    throw new LabError(
      `${error.message}\nfix the errors of pulumi up above, then run npx lab recover ${environment}`,
    );
  });
  return { outputs, results: await verifyInSight(outputs) };
}
