import assert from "node:assert/strict";
import { eventually } from "../assertions.ts";
import { unchanged } from "../stacks/previews.ts";
import { type Environment, explains, recovers, shareEnvironment } from "./environment.ts";
import { labCommand } from "./labCommand.ts";

/** A failure from which an environment must recover completely, without losing data. */
export interface Fault {
  readonly title: string;
  /**
   * Causes the fault. May return a function that ends the outside cause before the repair starts,
   * for example by switching a host back on.
   */
  readonly cause: (lab: Environment) => Promise<unknown>;
  /**
   * An object or check to pass to `lab explain`, and the id of the finding that must be reported.
   */
  readonly finds?: readonly [object: string, id: string];
  /**
   * The command that repairs the fault.
   * @default - none: the environment recovers by itself
   */
  readonly repair?: keyof typeof REPAIRS;
  /**
   * True if the fault cuts a node off from the gossip protocol. On return, that node tells its
   * peers that the other nodes have failed, so checks that already passed can fail once more.
   */
  readonly cutsGossip?: true;
  /** An extra assertion that runs right after the repair, for a condition that no check covers. */
  readonly holds?: (lab: Environment) => Promise<unknown>;
}

const REPAIRS = {
  "pulumi up": async ({ stack }: Environment) => void (await stack.up()),
  "lab recover": async (lab: Environment) => {
    const { code, stdout, stderr } = await labCommand(lab, "recover", "--yes");
    assert.equal(code, 0, stdout + stderr);
  },
};

/** Describes the environment in which a suite causes faults. */
export interface FaultSuiteSetup {
  readonly settings: Readonly<Record<string, unknown>>;
  /** Writes test data into a newly created environment. */
  readonly fill?: (lab: Environment) => Promise<unknown>;
  /** Reads the test data, which must be the same before and after each fault. */
  readonly kept?: (lab: Environment) => Promise<string>;
}

/**
 * How long `lab explain` may take to report a fault. For example, an etcd member that was just
 * started needs some time before it fails.
 */
const NOTICE_MS = 60_000;
/** How long an environment may need to recover by itself. */
const RECOVERY_MS = 180_000;

/**
 * Defines a suite with one test per fault. The tests share one environment, which is recreated only
 * after a test has failed.
 */
export function survives(
  title: string,
  { settings, fill, kept }: FaultSuiteSetup,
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
        // After `pulumi up`, Swarm tasks that were waiting for the repair start on their own, so
        // wait for the checks to pass. `lab recover` has already waited for the checks.
        if (repair !== "lab recover") await recovers(lab, RECOVERY_MS);
        await holds?.(lab);
        // `lab recover` also detects the locks, processes and pending operations that a killed
        // Pulumi run leaves behind.
        const needsNoRepair = async () => {
          const { code, stdout, stderr } = await labCommand(lab, "recover");
          assert.equal(code, 0, stdout + stderr);
        };
        await eventually(needsNoRepair, cutsGossip ? RECOVERY_MS : 0, 1_000);
        // Check for drift and data loss after every fault, because repairing the next fault would
        // hide any damage that this fault has left.
        await unchanged(lab);
        assert.deepEqual(await has(), before);
      });
    }
  });
}
