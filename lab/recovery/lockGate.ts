import { isDeepStrictEqual } from "node:util";
import { LabError } from "../hosts/errors.ts";
import { age, judgeLock, type Lock, ownProcessView, type ProcessView } from "./locks.ts";

// Whatever removes an object or edits a state passes this gate first, because the objects of a
// running update look like those of a killed update.

export interface LockedStack {
  readonly name: string;
  readonly backend: string;
  /** Throws unless the backend gives a clear answer. */
  readLocks(): Promise<Lock[]>;
}

/** A lock whose run may be alive. Only a person can end that doubt. */
export interface UnprovenLock extends Lock {
  readonly why: string;
}

export interface PassedGate {
  readonly stale: readonly Lock[];
  readonly unproven: readonly UnprovenLock[];
  /** Throws if a run has begun since the gate was passed. */
  refuseNewRun(): Promise<void>;
}

/** Throws if a run on this machine holds a lock of the stack. */
export async function passLockGate(
  stack: LockedStack,
  viewProcesses: () => ProcessView = ownProcessView,
): Promise<PassedGate> {
  const locks = await stack.readLocks();
  const stale: Lock[] = [];
  const unproven: UnprovenLock[] = [];
  for (const lock of locks) {
    const verdict = judgeLock(lock, stack.backend, viewProcesses());
    if (verdict.kind === "stale") stale.push(lock);
    else if (verdict.kind === "unproven") unproven.push({ ...lock, why: verdict.why });
    else {
      const { pid, command, started } = verdict.run;
      throw new LabError(
        `the stack ${stack.name} is being worked on by process ${pid} ` +
          `(${command.join(" ").slice(0, 120)}), which started ${age(new Date(started))} ago; ` +
          `wait for that run, or stop it with kill -INT ${pid}`,
      );
    }
  }
  return {
    stale,
    unproven,
    async refuseNewRun() {
      if (!isDeepStrictEqual(await stack.readLocks(), locks)) throw outdatedPlan();
    },
  };
}

export function describeLock({ owner, since }: Lock): string {
  const holder = owner ? `process ${owner.pid} of ${owner.user} on ${owner.host}` : "an update";
  return `the stack was locked ${age(since)} ago by ${holder}`;
}

export const outdatedPlan = (): LabError =>
  new LabError("a run has worked on the stack since the plan was made; run the command again");
