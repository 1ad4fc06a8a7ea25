import { errorTail } from "../../../components/lib/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { backendFolder } from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import type { Finding } from "../../hosts/finding.ts";
import { isClusterLab } from "../../hosts/hostPorts.ts";
import { expectedMachines, type HostMachine, machineNames, readMachines } from "../../hosts/machines.ts";
import { orphans, visibleProcesses } from "../../hosts/processes.ts";
import { here } from "../../hosts/sessions.ts";
import { type Result, verify } from "../../verify/checks/verify.ts";
import { markOf } from "../../verify/declared/ours.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { foreigners } from "../../verify/findings/foreign.ts";
import { backendUrl } from "../state/backend.ts";
import { engineProblem, engineRecord, isMisplaced, refused, secondState } from "../state/engineIdentity.ts";
import { endDrill, readJournal } from "../state/journal.ts";
import { readLocks } from "../state/locks.ts";
import { lostState, notUp } from "../state/lost.ts";
import { readOutputs } from "../state/outputs.ts";
import { NO_STACK, readExport } from "../state/stackExport.ts";
import { up } from "../state/up.ts";
import { driftSteps } from "./drifted.ts";
import { endpointSteps } from "./endpoints.ts";
import { crowdedSteps } from "./etcd.ts";
import { forwardingSteps } from "./forwarding.ts";
import { deadRunSteps, hasUnfinishedContainer, lostStep, moveStep, refreshStep } from "./interrupted.ts";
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
export interface Plan {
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
 * Inspects an environment; changes nothing. Throws a LabError if it cannot be recovered, is not up, or is on another
 * engine and does not move (`moves`).
 */
export async function planFor(environment: string, { moves, from, afterDrill }: PlanOptions = {}): Promise<Plan> {
  const url = await backendUrl();
  const backend = backendFolder(url);
  const all = visibleProcesses();
  const locks = backend ? readLocks(backend, environment) : [];
  refuseLive(environment, locks, all, url);
  const deadRun = deadRunSteps(orphans(all ?? [], { checkout: PROJECT, backendUrl: url }), locks);
  const unseen = (...steps: readonly Finding[]): Plan => ({
    steps: [...deadRun, ...steps, ...updateSteps(environment, UNKNOWN)],
    first: [],
    foreign: [],
    checks: 0,
  });

  const lost = backend && (await lostState(backend, environment));
  if (lost) {
    return unseen(
      lostStep(environment, backend, lost),
      refreshStep(environment, "changes since that copy are not in it"),
    );
  }
  const { pending, resources } = await readExport(environment).catch(async (error) => {
    if (NO_STACK.test(errorTail(error, 3))) throw await noState(environment);
    throw new LabError(`the state of environment ${environment} could not be read:\n${errorTail(error, 3)}`);
  });
  if (resources.length === 0 && pending.length === 0) throw await noState(environment);
  const halfDone =
    pending.length > 0 ? [refreshStep(environment, `a run was interrupted while ${pending.join(", ")}`)] : [];
  const problem = await engineProblem(environment, resources, "check");
  if (problem?.id === "other-engine" && moves) {
    return unseen(moveStep(environment, problem.what, engineRecord(resources)?.urn ?? ""), ...halfDone);
  }
  if (problem && isMisplaced(problem)) throw refused(problem);
  // Any other repair would be aimed at the drill's symptoms.
  const drill = afterDrill ? undefined : readJournal(environment)?.drill;
  if (drill !== undefined) {
    const undo = {
      id: "drill",
      what: `the drill ${drill} is running`,
      fix: "undoes it, then looks for other faults",
      repair: () => endDrill(environment),
    };
    return { steps: [step(undo)], first: [], foreign: [], checks: 0 };
  }

  if (from !== undefined)
    return unseen(...halfDone, ...(await survivorSteps(environment, await readOutputs(environment), from)));
  const outputs = await readOutputs(environment).catch(() => undefined);
  const quorum = outputs && (await quorumForUser(environment, outputs));
  if (quorum) return { steps: [], first: [quorum], foreign: [], checks: 0 };
  const machines = outputs ? await faultyMachines(environment, outputs) : [];
  // Checks on a host that is off would only wait for it.
  const isOff = machines.some(({ state }) => state !== "unsupervised");
  const results = isOff || !outputs ? [] : await verify(outputs);
  const failed = results.filter(({ passed }) => !passed);
  const findings = outputs && failed.length > 0 ? await damageSteps(environment, outputs) : [];
  const damage = findings.filter((each) => !isHeld(each));
  const needsUpdate = failed.length > 0 || hasUnfinishedContainer(resources);
  const mayLack = pending.length === 0 && (needsUpdate || !outputs);
  const unrecorded = mayLack ? await unrecordedSteps(environment, resources, outputs?.topology) : [];
  const drift = outputs && failed.length > 0 ? await driftSteps(environment, outputs, failed) : [];
  const repairs = [...deadRun, ...unrecorded, ...machineSteps(environment, machines), ...damage, ...halfDone, ...drift];
  const first = damage.filter(({ repair }) => !repair);
  const isWell = repairs.length === 0 && results.length > 0 && !needsUpdate;
  const found = results.length === 0 ? UNKNOWN : failedIn(results, failed);
  return {
    steps: isWell || first.length > 0 ? [] : [...repairs, ...updateSteps(environment, found, findings.find(isHeld))],
    first,
    foreign: outputs ? await foreigners(environment, outputs, results) : [],
    checks: results.length,
  };
}

/** `npm start` refuses an environment that another state has created, so it is suggested only if there is no such state. */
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
  return (expectedMachines(names, markOf(environment), seen) ?? []).filter(({ state }) => state !== "running");
}

const UNKNOWN = "checks cannot run yet";

/** The last steps of every plan. The last one only says what recover.ts does, since the one before shows which labs still fail. */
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
      (held ? `${held.what}: ${held.fix}` : "volumes, practice nodes, etcd and the swarm are kept with their data"),
  }),
];

/** A host that starts slowly is ready at the second try. */
export async function update(environment: string): Promise<void> {
  if ((await up(environment)) !== 0) await up(environment);
}

const failedIn = (results: readonly Result[], failed: readonly Result[]): string =>
  failed.length === 0
    ? `all ${results.length} checks pass, but a run was interrupted`
    : `${failed.length} of ${results.length} checks fail, in ${labsOf(failed).join(", ")}: ` +
      failed.map(({ check, actual }) => `${check.id} (${actual})`).join(", ");

export const labsOf = (results: readonly Result[]): string[] => [...new Set(results.map(({ check }) => check.lab))];

/** Whether a lab across hosts has failed checks. */
export const isAcrossHosts = (failed: readonly Result[]): boolean => labsOf(failed).some(isClusterLab);
