import assert from "node:assert/strict";
import { eventually } from "../assertions.ts";
import { unchanged } from "../stacks/previews.ts";
import { type Environment, explains, recovers, shareEnvironment } from "./environment.ts";
import { labCommand } from "./labCommand.ts";

/**
 * Something that goes wrong in an environment, which must be whole again afterwards, with its data.
 */
export interface Fault {
  readonly title: string;
  /**
   * Causes it. A function that it returns ends the cause, which is not part of the repair: a host
   * is on again.
   */
  readonly cause: (lab: Environment) => Promise<unknown>;
  /** An object or check, and the id of the finding that `lab explain` must have for it. */
  readonly finds?: readonly [object: string, id: string];
  /** The command that repairs it. @default - none: it recovers by itself */
  readonly repair?: keyof typeof REPAIRS;
  /**
   * A node that was cut off gossips that the others have failed, so checks that have passed can
   * fail once more.
   */
  readonly cutsGossip?: true;
  /** Rejects unless something that no check sees is true as soon as it is repaired. */
  readonly holds?: (lab: Environment) => Promise<unknown>;
}

const REPAIRS = {
  "pulumi up": async ({ stack }: Environment) => void (await stack.up()),
  "lab recover": async (lab: Environment) => {
    const { code, stdout, stderr } = await labCommand(lab, "recover", "--yes");
    assert.equal(code, 0, stdout + stderr);
  },
};

/** Environments in which faults are caused. */
export interface World {
  readonly settings: Readonly<Record<string, unknown>>;
  /** Puts data into a new one. */
  readonly fill?: (lab: Environment) => Promise<unknown>;
  /** The data that no fault may change. */
  readonly kept?: (lab: Environment) => Promise<string>;
}

/** How long a fault may take to show: a member that was just started has not failed yet. */
const NOTICE_MS = 60_000;
/** How long an environment may need to recover by itself. */
const RECOVERY_MS = 180_000;

/**
 * Causes faults one after the other in one environment, or in a new one after one that it did not
 * survive.
 */
export function survives(
  title: string,
  { settings, fill, kept }: World,
  faults: readonly Fault[],
): void {
  describe(title, function () {
    this.timeout(900_000);
    const whole = shareEnvironment(settings, fill);

    for (const { title: what, cause, finds, repair, cutsGossip, holds } of faults) {
      it(what, async () => {
        const lab = await whole();
        const has = async () => [await lab.objects(), await kept?.(lab)];
        const before = await has();
        const end = await cause(lab);
        try {
          if (finds) await explains(lab, ...finds, NOTICE_MS);
        } finally {
          if (typeof end === "function") await end();
        }
        if (repair) await REPAIRS[repair](lab);
        // After an up, tasks that were waiting for it start by themselves.
        if (repair !== "lab recover") await recovers(lab, RECOVERY_MS);
        await holds?.(lab);
        // It finds locks, processes and operations of killed runs, too.
        const needsNoRepair = async () => {
          const { code, stdout, stderr } = await labCommand(lab, "recover");
          assert.equal(code, 0, stdout + stderr);
        };
        await eventually(needsNoRepair, cutsGossip ? RECOVERY_MS : 0, 1_000);
        // Both after each fault: the next one's repair would hide what this one has left.
        await unchanged(lab);
        assert.deepEqual(await has(), before);
      });
    }
  });
}
