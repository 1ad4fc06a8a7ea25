import { hostname } from "node:os";
import type { Finding } from "../../components/lib/util/finding.ts";
import { LabError } from "../hosts/errors.ts";
import { orphans, type Process, terminateProcesses, visibleProcesses } from "../hosts/processes.ts";
import { age, type Lock, refuseHeldLocks } from "./locks.ts";
import { cancelRun } from "./stack.ts";
import { step, stepFor } from "./step.ts";

/** Returns a step that ends the plugins of a killed Pulumi run, which may still be at work. */
export const orphanSteps = (plugins: readonly Process[]): Finding[] =>
  stepFor(plugins, {
    id: "run-orphans",
    what:
      "orphaned processes of an interrupted run: " +
      plugins.map(({ pid, program }) => `${program} (process ${pid})`).join(", "),
    fix: "terminates these processes",
    repair: async () => {
      const left = await terminateProcesses(plugins);
      if (left.length === 0) return;
      throw new LabError(
        `these processes could not be ended: ${left.map(({ pid }) => pid).join(", ")}`,
      );
    },
  });

export const staleLockStep = (
  { file, owner, since }: Lock,
  remove: () => Promise<unknown>,
): Finding =>
  step({
    id: "lock",
    what: owner
      ? `stale lock of process ${owner.pid} (exited) of ${owner.user}, ${age(since)} old`
      : `unreadable lock, ${age(since)} old, without a running process`,
    fix: `removes ${file}`,
    repair: remove,
  });

/** The id of the step for a lock whose run may be alive. Only a person can confirm that step. */
export const FOREIGN_LOCK = "foreign-lock";

export function orphanStepsIn(checkout: string): Finding[] {
  const backendUrl = process.env.PULUMI_BACKEND_URL ?? "";
  return orphanSteps(orphans(visibleProcesses() ?? [], { checkout, backendUrl }));
}

/** Throws if a run on this machine still holds a lock. */
export function lockSteps(stack: string, locks: readonly Lock[], backend: string): Finding[] {
  const processes = visibleProcesses();
  const repair = () => cancelRun(stack);
  return locks.map((lock) => {
    const { owner, since } = lock;
    if (processes && owner?.host === hostname()) {
      refuseHeldLocks(stack, [lock], processes, backend);
      return staleLockStep(lock, repair);
    }
    const holder = owner ? `process ${owner.pid} of ${owner.user} on ${owner.host}` : "an update";
    return step({
      id: FOREIGN_LOCK,
      what: `${holder} has held the stack's lock for ${age(since)}`,
      caution: "that run may still be alive",
      fix: "runs pulumi cancel",
      repair,
    });
  });
}
