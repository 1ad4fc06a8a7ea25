import { isDeepStrictEqual } from "node:util";
import { type AskMachine, askingMachines } from "../../components/host/index.ts";
import { type Finding, inPlain, type StoredResource } from "../../components/internal/index.ts";
import { copyStep } from "./copy.ts";
import { orphanStepsIn, staleLockStep, unprovenLockStep } from "./deadRun.ts";
import { planEtcdRepairs } from "./etcdRepairs.ts";
import { forgetMachines, resourcesToForget } from "./forget.ts";
import { outdatedPlan, type PassedGate, passLockGate } from "./lockGate.ts";
import { dataAdvice, etcdAdvice, lossSteps, refuseProtected } from "./losses.ts";
import { type LostHost, lostHosts } from "./lostHosts.ts";
import { pendingSteps, surveyPending, withoutDeleted } from "./pending.ts";
import { scriptRemovalSteps, sortPendingScripts, withPendingScripts } from "./pendingScripts.ts";
import { projectFolder } from "./project.ts";
import type { StackAddress } from "./recordedEtcd.ts";
import { backendInUse, cancelRun, exportState, fullNameOf, importState, locksOf } from "./stack.ts";
import { planSwarmLosses } from "./swarmLoss.ts";
import { type UnrecordedRequest, unrecordedSteps } from "./unrecorded.ts";

export interface RecoveryRequest extends UnrecordedRequest {
  readonly stack?: string;
  readonly lost?: readonly string[];
  readonly unrecorded?: boolean;
}

export interface RecoveryPlan {
  readonly stack: string;
  readonly backend: string;
  readonly steps: readonly Finding[];
  /** What the user must know before the next `pulumi up`. */
  readonly advice: readonly string[];
  /** True if the plan only ends a run that may be alive. The rest needs a new plan. */
  readonly cancelsRun: boolean;
  /** The hosts that the plan forgets on the user's word alone. */
  readonly unwitnessed: readonly string[];
  /** True if a fault remains that only a person can mend. `advice` says how. */
  readonly needsPerson: boolean;
  /** Throws if a run has worked on the stack since the plan was made. */
  refuseIfOutdated(): Promise<void>;
}

type Plan = Omit<RecoveryPlan, "stack" | "backend">;

/** Plans `dockernet recover`, without changing anything. */
export async function planRecovery(request: RecoveryRequest): Promise<RecoveryPlan> {
  const folder = projectFolder();
  const stack = await fullNameOf(request.stack);
  const backend = await backendInUse();
  const gate = await passLockGate({
    name: stack,
    backend,
    readLocks: () => locksOf(stack, backend),
  });
  const plan =
    gate.unproven.length > 0
      ? planCancellation(stack, folder, gate)
      : await planRepairs({ stack, backend, folder }, gate, request);
  return { stack, backend, ...plan };
}

/** The state says little before the run has ended: Pulumi Cloud even rebuilds it after a cancel. */
const planCancellation = (stack: string, folder: string, gate: PassedGate): Plan => ({
  steps: [
    ...orphanStepsIn(folder),
    ...gate.unproven.map((lock) => unprovenLockStep(lock, () => cancelRun(stack))),
  ],
  advice: [],
  cancelsRun: true,
  needsPerson: false,
  unwitnessed: [],
  refuseIfOutdated: gate.refuseNewRun,
});

async function planRepairs(
  address: StackAddress,
  gate: PassedGate,
  request: RecoveryRequest,
): Promise<Plan> {
  const { stack, folder } = address;
  const exported = await exportState(stack);
  const resources = exported.deployment?.resources ?? [];
  const operations = exported.deployment?.pending_operations ?? [];
  const { lost, forgotten, kept, swarms } = await planLosses(stack, resources, (state, ask) =>
    lostHosts(request.lost ?? [], state, ask),
  );
  const pending = await surveyPending(operations, kept.map(inPlain));
  const scripts = sortPendingScripts(
    operations,
    kept,
    lost.flatMap(({ machines }) => machines),
  );
  const unrecorded = request.unrecorded
    ? await unrecordedSteps(stack, request, resources.map(inPlain), operations)
    : [];

  const refuseChangedState = async (): Promise<void> => {
    if (!isDeepStrictEqual(await exportState(stack), exported)) throw outdatedPlan();
  };
  const rewrite = async (): Promise<void> => {
    const settled = await withPendingScripts(
      scripts,
      await withoutDeleted(operations, kept),
      folder,
    );
    await refuseChangedState();
    await importState(stack, exported, settled);
  };
  // The pending operations are the proof for the removals, so the state changes last.
  const steps = [
    ...(gate.stale.length + operations.length > 0 ? orphanStepsIn(folder) : []),
    ...pending.steps,
    ...scriptRemovalSteps(scripts, folder),
    ...unrecorded,
    ...swarms.steps,
    ...gate.stale.map((lock) => staleLockStep(lock, () => cancelRun(stack))),
    ...pendingSteps(operations, scripts, forgotten.length === 0 ? rewrite : undefined),
    ...lossSteps(lost, forgotten, rewrite),
  ];
  // After a loss, pulumi up must first give the cluster its members again.
  const etcd = await planEtcdRepairs(address, lost.length === 0 ? kept.map(inPlain) : []);
  return {
    steps: [...(steps.length === 0 ? [] : [copyStep(stack)]), ...steps, ...etcd.steps],
    advice: [
      ...dataAdvice(forgotten),
      ...swarms.advice,
      ...etcdAdvice(kept.map(inPlain)),
      ...etcd.advice,
    ],
    cancelsRun: false,
    needsPerson: etcd.needsPerson,
    unwitnessed: lost.filter(({ verdict }) => verdict.kind !== "lost").map(({ host }) => host),
    async refuseIfOutdated() {
      await gate.refuseNewRun();
      await refuseChangedState();
    },
  };
}

/** Plans to forget the hosts that `findLost` returns for the state in plain text. */
export function planLosses(
  stack: string,
  resources: readonly StoredResource[],
  findLost: (state: readonly StoredResource[], ask: AskMachine) => Promise<LostHost[]>,
) {
  const state = resources.map(inPlain);
  return askingMachines(async (ask) => {
    const lost = await findLost(state, ask);
    const machines = lost.flatMap((each) => each.machines);
    const forgotten = resourcesToForget(resources, machines).map(inPlain);
    refuseProtected(stack, forgotten);
    const swarms = await planSwarmLosses(state, forgotten, ask);
    return { lost, forgotten, kept: forgetMachines(resources, machines), swarms };
  });
}
