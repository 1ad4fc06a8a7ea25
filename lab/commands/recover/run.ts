import { setTimeout } from "node:timers/promises";
import type { Finding } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { needsChoice } from "../../hosts/etcd/room.ts";
import { forbidsSwarmRecreation, swarmLossSteps } from "../../operate/repair/managers.ts";
import { lostQuorum } from "../../operate/repair/members.ts";
import { damageSteps, isAcrossHosts, labsOf, update } from "../../operate/repair/plan.ts";
import { hasNodes, rebuild, renewNodes } from "../../operate/repair/rebuild.ts";
import { findSwarm } from "../../operate/repair/swarmNodes.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { maxHostSlowness } from "../../verify/checks/probe.ts";
import type { CheckResult } from "../../verify/checks/verify.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { foreignObjectFindings } from "../../verify/findings/foreign.ts";
import { verifyWithProgress } from "../terminal/progress.ts";
import { carryOut } from "../terminal/steps.ts";

const RETRY_PAUSE_MS = 10_000;
/**
 * How long checks may keep failing before `lab recover` recreates their lab, in milliseconds. A
 * multi-host lab gets longer, because swarm tasks need time to start again.
 */
const PATIENCE_MS = { here: 10_000, acrossHosts: 90_000 };

/**
 * The labs that `lab recover` never recreates. Recreating anything in the `etcd` lab would lose
 * etcd's data, and the user's containers in the `app` lab may have data outside of volumes.
 */
const NEVER_RECREATED = ["etcd", "app"];

/** The results of one run of the checks, with the stack outputs that declared the checks. */
interface Round {
  readonly outputs: Outputs;
  readonly results: readonly CheckResult[];
}

/** The condition of an environment after `lab recover` has carried out its repair plan. */
export interface RecoveryResult {
  readonly results: readonly CheckResult[];
  /** Objects that the environment does not own and that may be why some checks still fail. */
  readonly foreign: readonly Finding[];
}

/**
 * Runs and prints the steps of a repair plan, then runs all checks. While checks still fail,
 * recreates more and more of the failing labs. With `newNodes`, the last resort is to recreate the
 * practice nodes, which deletes their data.
 */
export async function recover(
  environment: string,
  steps: readonly Finding[],
  newNodes = false,
): Promise<RecoveryResult> {
  await carryOut(steps);
  let last = await runChecks(environment);
  const end = async () => ({
    results: last.results,
    foreign: await foreignObjectFindings(environment, last.outputs, last.results),
  });
  const number = steps.length > 0 ? `${steps.length}. ` : "";
  /** If any check still fails, runs the given repair and then runs all checks again. */
  const repairIfFailing = async ({
    what,
    fix,
    repair,
  }: Pick<Finding, "what" | "fix" | "repair">) => {
    if (hasPassed(last)) return;
    console.log(`\n${number}${what}: ${fix}`);
    await repair?.();
    last = await runChecks(environment);
  };
  // If checks still fail, look again for damage that `pulumi up` cannot repair. Some faults can be
  // detected only after `pulumi up` has started the hosts.
  const later = hasPassed(last) ? [] : await damageSteps(environment, last.outputs);
  const repairs = later.filter(({ repair }) => repair);
  for (const { what, fix, repair } of repairs) {
    console.log(`\n${number}${what}: ${fix}`);
    await repair?.();
  }
  if (repairs.length > 0 || (steps.length === 0 && !hasPassed(last))) {
    await update(environment);
    last = await runChecks(environment);
  }
  if (!hasPassed(last)) last = await waitForChecks(last);
  if (hasPassed(last)) return end();

  /**
   * For the `swarm` and `overlay` labs, the finding that makes it unsafe to recreate the lab, such
   * as a lost quorum. Undefined if the lab may be recreated.
   */
  const holds: Readonly<Record<string, Finding | undefined>> = {
    swarm: swarmLossSteps(environment, await findSwarm(environment, last.outputs)).find(
      forbidsSwarmRecreation,
    ),
    overlay: later.find(needsChoice) ?? (await lostQuorum(environment, last.outputs)),
  };
  for (const held of Object.values(holds)) if (held) console.log(`\n${held.what}: ${held.fix}`);
  const labs = labsOf(failedIn(last)).filter(
    (lab) => !holds[lab] && !NEVER_RECREATED.includes(lab),
  );
  const what = "checks still fail";
  for (const extent of ["containers", "everything"] as const) {
    const repair = () => rebuild(environment, labs, extent);
    if (labs.length > 0)
      await repairIfFailing({ what, fix: `recreates ${extent} of ${labs.join(", ")}`, repair });
  }
  if (holds.swarm || !isAcrossHosts(failedIn(last)) || !(await hasNodes(environment))) return end();
  if (newNodes) {
    const repair = () => renewNodes(environment, last.outputs);
    await repairIfFailing({
      what,
      fix: "recreates the practice nodes, with everything on them",
      repair,
    });
  } else {
    const fix = `npx lab recover ${environment} --new-nodes`;
    console.log(
      `\nThe practice nodes are kept, with the data on them. If that data is not needed: ${fix}`,
    );
  }
  return end();
}

/**
 * Retries the failed checks until all pass or the time limit expires. A slow host, or a swarm that
 * is still scheduling tasks, recovers by itself and should not be recreated.
 */
async function waitForChecks(round: Round): Promise<Round> {
  const failed = failedIn(round);
  const basePatienceMs = isAcrossHosts(failed) ? PATIENCE_MS.acrossHosts : PATIENCE_MS.here;
  const patienceMs = basePatienceMs * maxHostSlowness(round.outputs.hosts);
  const ids = failed.map(({ check }) => check.id).join(", ");
  console.log(
    `\nwaiting up to ${Math.round(patienceMs / 1_000)} s for ${failed.length} ` +
      `checks that still fail (${ids})`,
  );
  const end = Date.now() + patienceMs;
  let last = round;
  do {
    await setTimeout(RETRY_PAUSE_MS);
    last = await rerunFailedChecks(last);
  } while (!hasPassed(last) && Date.now() < end);
  return last;
}

/** Runs the failed checks once more, and merges the new results with the earlier results. */
async function rerunFailedChecks({ outputs, results }: Round): Promise<Round> {
  const again = await verifyWithProgress({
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

async function runChecks(environment: string): Promise<Round> {
  const outputs = await readOutputs(environment).catch((error: Error) => {
    throw new LabError(
      `${error.message}\nfix the errors of pulumi up above, then run npx lab recover ${environment}`,
    );
  });
  return { outputs, results: await verifyWithProgress(outputs) };
}
