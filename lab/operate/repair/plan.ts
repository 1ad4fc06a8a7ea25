import { errorTail } from "../../../components/lib/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { backendFolder } from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import type { Finding } from "../../hosts/finding.ts";
import { isClusterLab } from "../../hosts/hostPorts.ts";
import {
  expectedMachines,
  type HostMachine,
  machineNames,
  readMachines,
} from "../../hosts/machines.ts";
import { orphans, visibleProcesses } from "../../hosts/processes.ts";
import { here } from "../../hosts/sessions.ts";
import { type CheckResult, verify } from "../../verify/checks/verify.ts";
import { markOf } from "../../verify/declared/ours.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { foreigners } from "../../verify/findings/foreign.ts";
import { backendUrl } from "../state/backend.ts";
import {
  engineProblem,
  engineRecord,
  isMisplaced,
  refused,
  secondState,
} from "../state/engineIdentity.ts";
import { endDrill, readJournal } from "../state/journal.ts";
import { readLocks } from "../state/locks.ts";
import { lostState, notUp } from "../state/lost.ts";
import { outputsIn, readOutputs } from "../state/outputs.ts";
import { NO_STACK, readExport } from "../state/stackExport.ts";
import { up } from "../state/up.ts";
import { driftSteps } from "./drifted.ts";
import { endpointSteps } from "./endpoints.ts";
import { crowdedSteps } from "./etcd.ts";
import { forwardingSteps } from "./forwarding.ts";
import {
  deadRunSteps,
  hasUnfinishedContainer,
  lostStep,
  moveStep,
  refreshStep,
} from "./interrupted.ts";
import { unrecordedSteps } from "./leftovers.ts";
import { refuseLive } from "./locks.ts";
import { machineSteps } from "./machines.ts";
import { isHeld, lossSteps } from "./managers.ts";
import { damagedMemberSteps, memberSessions } from "./members.ts";
import { restartSteps } from "./restarts.ts";
import { step } from "./step.ts";
import { quorumForUser, survivorSteps } from "./survivor.ts";
import { findSwarm } from "./swarmNodes.ts";

/** What is wrong with an environment. */
export interface RepairPlan {
  /** The repairs, cheapest first; none if nothing is wrong, or a person must begin. */
  readonly steps: readonly Finding[];
  /** What a person must do first. */
  readonly first: readonly Finding[];
  readonly foreign: readonly Finding[];
  /** Number of checks. */
  readonly checks: number;
}

export interface PlanOptions {
  /** Whether it may move to the current engine. */
  readonly moves?: boolean | undefined;
  /** The member from which its etcd cluster is to continue. */
  readonly from?: string | undefined;
  readonly afterDrill?: boolean;
}

/**
 * Inspects an environment; changes nothing. Throws a LabError if it cannot be recovered, is not up,
 * or is on another engine and does not move (`moves`).
 */
export async function planFor(
  environment: string,
  { moves, from, afterDrill }: PlanOptions = {},
): Promise<RepairPlan> {
  const url = await backendUrl();
  const deadRun = stepsAfterDeadRun(environment, url);

  const restoring = await stepsForLostState(environment, url);
  if (restoring) return planWithoutChecks(environment, [...deadRun, ...restoring]);

  const state = await readState(environment);
  const halfDone = stepsForPendingOperations(environment, state);

  const move = await stepToThisEngine(environment, state, moves);
  if (move) return planWithoutChecks(environment, [...deadRun, move, ...halfDone]);

  // Any other repair would be aimed at the drill's symptoms.
  const undoDrill = afterDrill ? undefined : stepToEndDrill(environment);
  if (undoDrill) return { ...EMPTY_PLAN, steps: [undoDrill] };

  if (from !== undefined) {
    const continuing = await survivorSteps(environment, await readOutputs(environment), from);
    return planWithoutChecks(environment, [...deadRun, ...halfDone, ...continuing]);
  }

  const outputs = outputsIn(environment, state.resources);
  // Without the topology, nothing says which unrecorded objects are in the way. So none is removed.
  if (outputs === "unknown-format")
    return planWithoutChecks(environment, [...deadRun, ...halfDone]);
  if (outputs === "none") {
    const unrecorded = await stepsForUnrecorded(environment, state, undefined);
    return planWithoutChecks(environment, [...deadRun, ...unrecorded, ...halfDone]);
  }

  const lostQuorum = await quorumForUser(environment, outputs);
  if (lostQuorum) return { ...EMPTY_PLAN, first: [lostQuorum] };

  return planFromChecks(environment, state, outputs, { deadRun, halfDone });
}

type State = Awaited<ReturnType<typeof readExport>>;

const EMPTY_PLAN: RepairPlan = { steps: [], first: [], foreign: [], checks: 0 };

/** The plan for an environment whose checks can run only after these steps. */
const planWithoutChecks = (environment: string, steps: readonly Finding[]): RepairPlan => ({
  ...EMPTY_PLAN,
  steps: [...steps, ...updateSteps(environment, UNKNOWN)],
});

/** Ends what a killed run has left. Throws if a run is still alive. */
function stepsAfterDeadRun(environment: string, url: string): Finding[] {
  const backend = backendFolder(url);
  const processes = visibleProcesses();
  const locks = backend ? readLocks(backend, environment) : [];
  refuseLive(environment, locks, processes, url);
  return deadRunSteps(orphans(processes ?? [], { checkout: PROJECT, backendUrl: url }), locks);
}

/** Undefined unless the state file is lost or damaged. */
async function stepsForLostState(environment: string, url: string): Promise<Finding[] | undefined> {
  const backend = backendFolder(url);
  const lost = backend && (await lostState(backend, environment));
  if (!lost) return undefined;
  return [
    lostStep(environment, backend, lost),
    refreshStep(environment, "changes since that copy are not in it"),
  ];
}

/** Throws if the state is missing, empty or unreadable. */
async function readState(environment: string): Promise<State> {
  const state = await readExport(environment).catch(async (error) => {
    if (NO_STACK.test(errorTail(error, 3))) throw await noState(environment);
    throw new LabError(
      `the state of environment ${environment} could not be read:\n${errorTail(error, 3)}`,
    );
  });
  if (state.resources.length === 0 && state.pending.length === 0) throw await noState(environment);
  return state;
}

function stepsForPendingOperations(environment: string, { pending }: State): Finding[] {
  if (pending.length === 0) return [];
  return [refreshStep(environment, `a run was interrupted while ${pending.join(", ")}`)];
}

/**
 * Undefined if the environment is on this engine. Throws if the environment is elsewhere and may
 * not move.
 */
async function stepToThisEngine(
  environment: string,
  { resources }: State,
  mayMove = false,
): Promise<Finding | undefined> {
  const problem = await engineProblem(environment, resources, "check");
  if (problem?.id === "other-engine" && mayMove) {
    return moveStep(environment, problem.what, engineRecord(resources)?.urn ?? "");
  }
  if (problem && isMisplaced(problem)) throw refused(problem);
  return undefined;
}

function stepToEndDrill(environment: string): Finding | undefined {
  const drill = readJournal(environment)?.drill;
  if (drill === undefined) return undefined;
  return step({
    id: "drill",
    what: `the drill ${drill} is running`,
    fix: "undoes it, then looks for other faults",
    repair: () => endDrill(environment),
  });
}

/**
 * Removes objects that a run has made and not recorded. With pending operations, the refresh
 * decides about them.
 */
async function stepsForUnrecorded(
  environment: string,
  state: State,
  outputs: Outputs | undefined,
): Promise<Finding[]> {
  if (state.pending.length > 0) return [];
  return unrecordedSteps(environment, state.resources, outputs?.topology);
}

/** Runs the checks, and plans the repairs that their failures call for. */
async function planFromChecks(
  environment: string,
  state: State,
  outputs: Outputs,
  {
    deadRun,
    halfDone,
  }: { readonly deadRun: readonly Finding[]; readonly halfDone: readonly Finding[] },
): Promise<RepairPlan> {
  const machines = await faultyMachines(environment, outputs);
  // Checks on a host that is off would only wait for it.
  const isAnyOff = machines.some((machine) => machine.state !== "unsupervised");
  const results = isAnyOff ? [] : await verify(outputs);
  const failed = results.filter(({ passed }) => !passed);
  const hasFailed = failed.length > 0;
  const needsUpdate = hasFailed || hasUnfinishedContainer(state.resources);

  const findings = hasFailed ? await damageSteps(environment, outputs) : [];
  const damage = findings.filter((each) => !isHeld(each));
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
  const isWell = repairs.length === 0 && results.length > 0 && !needsUpdate;
  const found = results.length === 0 ? UNKNOWN : failedIn(results, failed);
  return {
    steps:
      isWell || first.length > 0
        ? []
        : [...repairs, ...updateSteps(environment, found, findings.find(isHeld))],
    first,
    foreign: await foreigners(environment, outputs, results),
    checks: results.length,
  };
}

/**
 * `npm start` refuses an environment that another state has created, so it is suggested only if
 * there is no such state.
 */
async function noState(environment: string): Promise<LabError> {
  const other = await secondState(environment);
  return other ? refused(other) : notUp(environment);
}

/** Repairs that `pulumi up` cannot make, or must not without consent. */
export const damageSteps = async (environment: string, outputs: Outputs): Promise<Finding[]> => [
  ...(await damagedMemberSteps(environment, memberSessions(environment, outputs))),
  ...(await forwardingSteps(outputs)),
  ...(await restartSteps(environment, outputs)),
  ...(await crowdedSteps(environment, outputs)),
  ...(await endpointSteps(outputs)),
  ...lossSteps(environment, await findSwarm(environment, outputs)),
];

async function faultyMachines(environment: string, { topology }: Outputs): Promise<HostMachine[]> {
  const names = machineNames(topology);
  if (names.size === 0) return [];
  const seen = await readMachines(here());
  return (expectedMachines(names, markOf(environment), seen) ?? []).filter(
    ({ state }) => state !== "running",
  );
}

const UNKNOWN = "checks cannot run yet";

/**
 * The last steps of every plan. The last one only says what recover.ts does, since the one before
 * shows which labs still fail.
 */
const updateSteps = (environment: string, what: string, held?: Finding): Finding[] => [
  step({
    id: "checks",
    what,
    fix: "npx pulumi up --refresh repairs what was stopped, removed or changed, and lab verify runs all checks",
    repair: () => update(environment),
  }),
  step({
    id: held?.id ?? "unseen-changes",
    what: "changes inside of containers and networks, if checks still fail",
    fix:
      "npx pulumi up --replace recreates the containers of their labs, then all of these labs; " +
      (held
        ? `${held.what}: ${held.fix}`
        : "volumes, practice nodes, etcd, the swarm and the lab app are kept with their data"),
  }),
];

/** A host that starts slowly is ready at the second try. */
export async function update(environment: string): Promise<void> {
  if ((await up(environment)) !== 0) await up(environment);
}

const failedIn = (results: readonly CheckResult[], failed: readonly CheckResult[]): string =>
  failed.length === 0
    ? `all ${results.length} checks pass, but a run was interrupted`
    : `${failed.length} of ${results.length} checks fail, in ${labsOf(failed).join(", ")}: ` +
      failed.map(({ check, actual }) => `${check.id} (${actual})`).join(", ");

export const labsOf = (results: readonly CheckResult[]): string[] => [
  ...new Set(results.map(({ check }) => check.lab)),
];

/** Whether a lab across hosts has failed checks. */
export const isAcrossHosts = (failed: readonly CheckResult[]): boolean =>
  labsOf(failed).some(isClusterLab);
