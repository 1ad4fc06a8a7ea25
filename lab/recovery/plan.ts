import { isDeepStrictEqual } from "node:util";
import type { Finding } from "../../components/lib/util/finding.ts";
import { LabError } from "../hosts/errors.ts";
import { copyStep } from "./copy.ts";
import { deadNodeSteps } from "./deadNodes.ts";
import { lockSteps, orphanStepsIn } from "./deadRun.ts";
import { forgetMachines, resourcesToForget } from "./forget.ts";
import { dataAdvice, etcdAdvice, lossSteps, swarmAdvice } from "./losses.ts";
import { lostMachines } from "./lostMachines.ts";
import { pendingSteps, surveyPending, withoutDeleted } from "./pending.ts";
import { projectFolder } from "./project.ts";
import { backendInUse, exportState, fullNameOf, importState, locksOf } from "./stack.ts";
import { inPlain } from "./state.ts";
import { unrecordedSteps } from "./unrecorded.ts";

export interface RecoveryRequest {
  readonly stack?: string;
  readonly lost?: readonly string[];
  readonly unrecorded?: boolean;
  /** The SSH destinations that `unrecorded` searches. */
  readonly host?: readonly string[];
}

export interface RecoveryPlan {
  readonly stack: string;
  readonly backend: string;
  readonly steps: readonly Finding[];
  /** What the user must know before the next `pulumi up`. */
  readonly advice: readonly string[];
  /** Throws if a run has worked on the stack since the plan was made. */
  refuseIfOutdated(): Promise<void>;
}

/** Plans `dockernet recover`, without changing anything. */
export async function planRecovery(request: RecoveryRequest): Promise<RecoveryPlan> {
  const folder = projectFolder();
  const stack = await fullNameOf(request.stack);
  const backend = await backendInUse();
  const exported = await exportState(stack);
  const locks = await locksOf(stack, backend);
  const unlocking = lockSteps(stack, locks, backend);
  const resources = exported.deployment?.resources ?? [];
  const operations = exported.deployment?.pending_operations ?? [];
  const state = resources.map(inPlain);

  const lost = (
    await Promise.all((request.lost ?? []).map((host) => lostMachines(host, state)))
  ).flat();
  const forgotten = resourcesToForget(resources, lost).map(inPlain);
  const kept = forgetMachines(resources, lost);
  const pending = await surveyPending(operations, kept.map(inPlain));
  const unrecorded = request.unrecorded
    ? await unrecordedSteps(stack, request.host ?? [], state, operations)
    : [];

  const refuseChangedState = async (): Promise<void> => {
    if (!isDeepStrictEqual(await exportState(stack), exported)) throw outdated();
  };
  const rewrite = async (): Promise<void> => {
    await refuseChangedState();
    await importState(stack, exported, await withoutDeleted(operations, kept));
  };
  // The pending operations are the proof for the removals, so the state changes last.
  const steps = [
    ...(locks.length + operations.length > 0 ? orphanStepsIn(folder) : []),
    ...pending.steps,
    ...unrecorded,
    ...(await deadNodeSteps(state, forgotten)),
    ...unlocking,
    ...pendingSteps(operations, forgotten.length === 0 ? rewrite : undefined),
    ...lossSteps(lost, forgotten, rewrite),
  ];
  return {
    stack,
    backend,
    steps: steps.length === 0 ? [] : [copyStep(stack), ...steps],
    advice: [
      ...dataAdvice(forgotten),
      ...swarmAdvice(state, forgotten),
      ...etcdAdvice(kept.map(inPlain)),
    ],
    async refuseIfOutdated() {
      if (!isDeepStrictEqual(await locksOf(stack, backend), locks)) throw outdated();
      await refuseChangedState();
    },
  };
}

const outdated = (): LabError =>
  new LabError("a run has worked on the stack since the plan was made; run recover again");
