import type { Finding } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { orphans, terminateProcesses, visibleProcesses } from "../hosts/processes.ts";
import { describeLock, type UnprovenLock } from "./lockGate.ts";
import { age, type Lock } from "./locks.ts";
import { step, stepFor } from "./step.ts";

/** Returns a step that ends the plugins of a killed Pulumi run, which may still be at work. */
export function orphanStepsIn(
  checkout: string,
  backendUrl = process.env.PULUMI_BACKEND_URL ?? "",
): Finding[] {
  const plugins = orphans(visibleProcesses() ?? [], { checkout, backendUrl });
  return stepFor(plugins, {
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
}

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

export const unprovenLockStep = (lock: UnprovenLock, cancel: () => Promise<unknown>): Finding =>
  step({
    id: "foreign-lock",
    what: describeLock(lock),
    caution: `that run may still be alive: ${lock.why}`,
    fix: "runs pulumi cancel, and then plans the rest",
    repair: cancel,
  });
