import { isClusterLab } from "../../../components/host/index.ts";
import { errorTail, type Finding } from "../../../components/internal/index.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { backendFolder } from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import { type HostMachine, machineNames, machinesOf } from "../../hosts/machines.ts";
import { localHostSession } from "../../hosts/sessions.ts";
import { orphanStepsIn, staleLockStep } from "../../recovery/deadRun.ts";
import type { PassedGate } from "../../recovery/lockGate.ts";
import { step } from "../../recovery/step.ts";
import { type CheckResult, verify } from "../../verify/checks/verify.ts";
import { environmentOwnerMark } from "../../verify/declared/ours.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { foreignObjectFindings } from "../../verify/findings/foreign.ts";
import { hasHadQuorum } from "../doctor/quorum.ts";
import { backendUrl } from "../state/backend.ts";
import {
  engineProblem,
  engineRecord,
  errorFromFinding,
  isEngineOrStateMismatch,
  secondState,
} from "../state/engineIdentity.ts";
import { endDrill, readJournal } from "../state/journal.ts";
import { passGateOf, removeLock } from "../state/locks.ts";
import { lostState, notUp } from "../state/lost.ts";
import { outputsIn, readOutputs } from "../state/outputs.ts";
import { type Deployment, NO_STACK, readExport } from "../state/stackExport.ts";
import { up } from "../state/up.ts";
import { driftSteps } from "./drifted.ts";
import { newClusterStep, planDiskLoss } from "./emptiedHosts.ts";
import { endpointSteps } from "./endpoints.ts";
import { forwardingSteps } from "./forwarding.ts";
import { hasUnfinishedContainer, moveStep, refreshStep, restoreStateStep } from "./interrupted.ts";
import { unrecordedSteps } from "./leftovers.ts";
import { machineSteps } from "./machines.ts";
import { isSwarmHeld, swarmLossSteps } from "./managers.ts";
import { divergence, etcdQuotaSteps, memberSessions } from "./members.ts";
import { restartSteps } from "./restarts.ts";
import { quorumLossNeedingUser, survivorSteps } from "./survivor.ts";
import { findSwarm } from "./swarmNodes.ts";

/** The faults that `lab recover` found in an environment, and the steps that repair the faults. */
export interface RepairPlan {
  /**
   * The repair steps, cheapest first. Empty if nothing is wrong, or if manual fixes must come
   * first.
   */
  readonly steps: readonly Finding[];
  /** The problems that the user must fix by hand before `lab recover` can repair anything. */
  readonly first: readonly Finding[];
  readonly foreign: readonly Finding[];
  readonly checks: number;
}

export interface PlanOptions {
  /** True if the environment may be recreated on the current Docker engine (`--move`). */
  readonly moves?: boolean | undefined;
  /** The etcd member from whose data the cluster goes on after a lost quorum or a split (`--from`). */
  readonly from?: string | undefined;
  readonly afterDrill?: boolean;
}

/**
 * Inspects an environment and returns a repair plan, without changing anything. Throws a LabError
 * if the environment cannot be recovered, is not up, or was created on another Docker engine and
 * the user has not allowed a move (`--move`).
 */
export async function planFor(
  environment: string,
  options: PlanOptions = {},
): Promise<RepairPlan & Pick<PassedGate, "refuseNewRun">> {
  const url = await backendUrl();
  const gate = await passGateOf(environment, url);
  const plan = await planAfter(stepsAfterDeadRun(gate, url), environment, url, options);
  return { ...plan, refuseNewRun: gate.refuseNewRun };
}

async function planAfter(
  deadRun: readonly Finding[],
  environment: string,
  url: string,
  { moves, from, afterDrill }: PlanOptions,
): Promise<RepairPlan> {
  const restoring = await stepsForLostState(environment, url);
  if (restoring) return planWithoutChecks(environment, [...deadRun, ...restoring]);

  const state = await readState(environment);
  const halfDone = stepsForPendingOperations(environment, state);

  const move = await stepToThisEngine(environment, state, moves);
  if (move) return planWithoutChecks(environment, [...deadRun, move, ...halfDone]);

  // A drill is a fault injected on purpose for practice. Undo a running drill first, because any
  // other repair would only treat the drill's symptoms.
  const undoDrill = afterDrill ? undefined : stepToEndDrill(environment);
  if (undoDrill) return { ...EMPTY_PLAN, steps: [undoDrill] };

  // Every later step runs `pulumi`, which cannot work with the records of an emptied host.
  const diskLoss = await planDiskLoss(environment);
  const forgetting = diskLoss?.steps ?? [];
  const preparing = [...deadRun, ...forgetting, ...halfDone];
  if (from !== undefined) {
    const continuing = await survivorSteps(environment, await readOutputs(environment), from);
    return planWithoutChecks(environment, [...preparing, ...continuing]);
  }
  if (diskLoss?.loss.etcdSurvivors?.length === 0)
    return planWithoutChecks(environment, [...preparing, newClusterStep(environment)]);

  const outputs = outputsIn(environment, state.resources);
  // If this release cannot parse the stack outputs, the declared containers and networks are
  // unknown. There is then no way to tell which objects outside the Pulumi state have conflicting
  // names, so remove nothing.
  if (outputs === "unknown-format") return planWithoutChecks(environment, preparing);
  if (outputs === "none") {
    const unrecorded = await stepsForUnrecorded(environment, state, undefined);
    return planWithoutChecks(environment, [...deadRun, ...forgetting, ...unrecorded, ...halfDone]);
  }

  const lostQuorum = await quorumLossNeedingUser(environment, outputs);
  if (lostQuorum) {
    // Members without data are normal in a cluster whose first `up` was interrupted.
    if (!hasHadQuorum(state.resources)) return planWithoutChecks(environment, preparing);
    return { ...EMPTY_PLAN, first: [lostQuorum] };
  }
  if (forgetting.length > 0) return planWithoutChecks(environment, preparing);

  return planFromChecks(environment, state, outputs, { deadRun, halfDone });
}

const EMPTY_PLAN: RepairPlan = { steps: [], first: [], foreign: [], checks: 0 };

/**
 * Returns a repair plan of the given steps followed by `pulumi up`, for an environment on which the
 * checks of `lab verify` cannot run yet.
 */
const planWithoutChecks = (environment: string, steps: readonly Finding[]): RepairPlan => ({
  ...EMPTY_PLAN,
  steps: [...steps, ...updateSteps(environment, UNKNOWN)],
});

/** Returns steps that remove the processes and locks of a killed Pulumi run. */
function stepsAfterDeadRun({ stale }: PassedGate, url: string): Finding[] {
  return [
    ...orphanStepsIn(PROJECT, url),
    ...stale.map((lock) => staleLockStep(lock, () => removeLock(lock))),
  ];
}

/**
 * Returns steps that restore a lost or damaged state file, or undefined if no restore is needed.
 */
async function stepsForLostState(environment: string, url: string): Promise<Finding[] | undefined> {
  const backend = backendFolder(url);
  const lost = backend && (await lostState(backend, environment));
  if (!lost) return undefined;
  return [
    restoreStateStep(environment, backend, lost),
    refreshStep(environment, "the restored state lacks any changes made after the copy"),
  ];
}

/** Reads an environment's Pulumi state. Throws if the state is missing, empty or unreadable. */
async function readState(environment: string): Promise<Deployment> {
  const state = await readExport(environment).catch(async (error) => {
    if (NO_STACK.test(errorTail(error, 3))) throw await noState(environment);
    throw new LabError(
      `the state of environment ${environment} could not be read:\n${errorTail(error, 3)}`,
    );
  });
  if (state.resources.length === 0 && state.pending.length === 0) throw await noState(environment);
  return state;
}

function stepsForPendingOperations(environment: string, { pending }: Deployment): Finding[] {
  if (pending.length === 0) return [];
  return [refreshStep(environment, `a run was interrupted while ${pending.join(", ")}`)];
}

/**
 * Returns the step that moves the environment to the current engine, or undefined if no move is
 * needed. Throws if the environment is on another engine and `mayMove` is false.
 */
async function stepToThisEngine(
  environment: string,
  { resources }: Deployment,
  mayMove = false,
): Promise<Finding | undefined> {
  const problem = await engineProblem(environment, resources, "check");
  if (problem?.id === "other-engine" && mayMove) {
    return moveStep(environment, problem.what, engineRecord(resources)?.urn ?? "");
  }
  if (problem && isEngineOrStateMismatch(problem)) throw errorFromFinding(problem);
  return undefined;
}

function stepToEndDrill(environment: string): Finding | undefined {
  const drill = readJournal(environment)?.drill;
  if (drill === undefined) return undefined;
  return step({
    id: "drill",
    what: `the drill ${drill} is running`,
    fix: "undoes the drill, then looks for other faults",
    repair: () => endDrill(environment),
  });
}

/**
 * Returns repair steps that remove objects that Pulumi created but did not record in the state.
 * Returns no steps if the state has pending operations, because the repair step that runs
 * `pulumi refresh` then removes such objects.
 */
async function stepsForUnrecorded(
  environment: string,
  state: Deployment,
  outputs: Outputs | undefined,
): Promise<Finding[]> {
  if (state.pending.length > 0) return [];
  return unrecordedSteps(environment, state.resources, outputs?.topology);
}

async function planFromChecks(
  environment: string,
  state: Deployment,
  outputs: Outputs,
  {
    deadRun,
    halfDone,
  }: { readonly deadRun: readonly Finding[]; readonly halfDone: readonly Finding[] },
): Promise<RepairPlan> {
  const machines = await faultyMachines(environment, outputs);
  // Skip the checks of `lab verify` if a virtual machine is off, because checks on that machine
  // would only time out.
  const isAnyOff = machines.some((machine) => machine.state !== "unsupervised");
  const results = isAnyOff ? [] : await verify(outputs);
  const failed = results.filter(({ passed }) => !passed);
  const hasFailed = failed.length > 0;
  const needsUpdate = hasFailed || hasUnfinishedContainer(state.resources);

  const findings = hasFailed ? await damageSteps(environment, outputs) : [];
  const damage = findings.filter((each) => !isSwarmHeld(each));
  const unrecorded = needsUpdate ? await stepsForUnrecorded(environment, state, outputs) : [];
  const drift = hasFailed ? await driftSteps(environment, outputs, failed) : [];
  const repairs = [
    ...deadRun,
    ...unrecorded,
    ...machineSteps(environment, machines),
    ...damage,
    ...halfDone,
    ...drift,
  ];

  const first = damage.filter(({ repair }) => !repair);
  const isHealthy = repairs.length === 0 && results.length > 0 && !needsUpdate;
  const summary = results.length === 0 ? UNKNOWN : describeFailures(results, failed);
  const steps =
    isHealthy || first.length > 0
      ? []
      : [...repairs, ...updateSteps(environment, summary, findings.find(isSwarmHeld))];
  return {
    steps,
    first,
    foreign: await foreignObjectFindings(environment, outputs, results),
    checks: results.length,
  };
}

/**
 * Returns the error for an environment that has no Pulumi state. The error suggests `npm start`,
 * unless a different state has created the environment's objects, which `npm start` would refuse.
 */
async function noState(environment: string): Promise<LabError> {
  const other = await secondState(environment);
  return other ? errorFromFinding(other) : notUp(environment);
}

/**
 * Returns the repairs that `pulumi up` cannot make, or must not make without the user's consent.
 */
export async function damageSteps(environment: string, outputs: Outputs): Promise<Finding[]> {
  // Every other repair would work with the data of whichever member it happens to ask.
  const diverged = await divergence(environment, memberSessions(environment, outputs));
  if (diverged) return [diverged];
  return [
    ...(await forwardingSteps(outputs)),
    ...(await restartSteps(environment, outputs)),
    ...(await etcdQuotaSteps(environment, outputs)),
    ...(await endpointSteps(outputs)),
    ...swarmLossSteps(environment, await findSwarm(environment, outputs)),
  ];
}

async function faultyMachines(environment: string, { topology }: Outputs): Promise<HostMachine[]> {
  const owner = environmentOwnerMark(environment);
  const machines = await machinesOf(localHostSession(), owner, machineNames(topology));
  return machines.filter(({ state }) => state !== "running");
}

const UNKNOWN = "checks cannot run yet";

/**
 * Returns the last two steps of every repair plan: run `pulumi up`, then recreate the labs that
 * still fail. The second step has no `repair` callback, because the failing labs are known only
 * after the update. lab/commands/recover/run.ts carries out that step.
 */
function updateSteps(environment: string, what: string, held?: Finding): Finding[] {
  const whatIsKept = held
    ? `${held.what}: ${held.fix}`
    : "volumes, practice nodes, etcd, the swarm and the lab app are kept with their data";
  return [
    step({
      id: "checks",
      what,
      fix:
        "npx pulumi up --refresh repairs what was stopped, removed or changed, and " +
        "lab verify runs all checks",
      repair: () => update(environment),
    }),
    step({
      id: held?.id ?? "unseen-changes",
      what: "changes inside of containers and networks, if checks still fail",
      fix:
        "npx pulumi up --replace recreates the containers of the failing labs, then " +
        `if necessary the whole labs; ${whatIsKept}`,
    }),
  ];
}

/**
 * Runs `pulumi up --refresh`, and retries once on failure, since a slow host may be ready by then.
 */
export async function update(environment: string): Promise<void> {
  if ((await up(environment)) !== 0) await up(environment);
}

function describeFailures(results: readonly CheckResult[], failed: readonly CheckResult[]): string {
  if (failed.length === 0) return `all ${results.length} checks pass, but a run was interrupted`;
  const labs = labsOf(failed).join(", ");
  const details = failed.map(({ check, actual }) => `${check.id} (${actual})`).join(", ");
  return `${failed.length} of ${results.length} checks fail, in ${labs}: ${details}`;
}

export const labsOf = (results: readonly CheckResult[]): string[] => [
  ...new Set(results.map(({ check }) => check.lab)),
];

/** True if any of the failed checks belongs to a multi-host lab, such as overlay or swarm. */
export const isAcrossHosts = (failed: readonly CheckResult[]): boolean =>
  labsOf(failed).some(isClusterLab);
