import { rmSync } from "node:fs";
import { DIGESTS_LABEL } from "../../../components/lib/util/digest.ts";
import { LabError } from "../../hosts/errors.ts";
import type { Finding } from "../../hosts/finding.ts";
import { end, type Process } from "../../hosts/processes.ts";
import { restore } from "../state/copies.ts";
import type { Lock } from "../state/locks.ts";
import type { LostState } from "../state/lost.ts";
import { pulumi, pulumiAnywhere } from "../state/pulumi.ts";
import { nameOf, type Resource } from "../state/stackExport.ts";
import { refuseUnknown, removeUnknown } from "./leftovers.ts";
import { age } from "./locks.ts";
import { step, stepFor } from "./step.ts";

/** Ends processes that a killed run has left running, and removes its locks. */
export const deadRunSteps = (orphans: readonly Process[], locks: readonly Lock[]): Finding[] => [
  ...stepFor(orphans, {
    id: "run-orphans",
    what: `orphaned processes of an interrupted run: ${orphans.map(({ pid, program }) => `${program} (process ${pid})`).join(", ")}`,
    fix: "terminates them",
    repair: async () => {
      const left = await end(orphans);
      if (left.length === 0) return;
      throw new LabError(
        `these processes could not be ended: ${left.map(({ pid }) => pid).join(", ")}`,
      );
    },
  }),
  ...locks.map(({ file, owner, since }) =>
    step({
      id: "lock",
      what: owner
        ? `stale lock of process ${owner.pid} (exited) of ${owner.user}, ${age(since)} old`
        : `unreadable lock, ${age(since)} old, without a running process`,
      fix: `removes ${file}`,
      repair: async () => {
        for (const each of [file, `${file}.attrs`]) rmSync(each, { force: true });
      },
    }),
  ),
];

/**
 * Whether a run has ended before the last step of a container, which may work all the same.
 * Containers of earlier releases have no such step, and no digests.
 */
export const hasUnfinishedContainer = (resources: readonly Resource[]): boolean =>
  resources
    .filter(({ type }) => type === "dockernet:index:Container")
    .some((component) => {
      const child = (suffix: string) =>
        resources.find(
          (each) => each.parent === component.urn && nameOf(each) === nameOf(component) + suffix,
        );
      const container = child("");
      return (
        !container ||
        (!child("-ready") &&
          JSON.stringify(container.outputs?.labels ?? []).includes(DIGESTS_LABEL))
      );
    });

export const lostStep = (environment: string, backend: string, { copy, why }: LostState): Finding =>
  step({
    id: "state-lost",
    what: `${why}; the newest good copy is from ${copy.time.toISOString()}, with ${copy.resources} resources`,
    fix: `restores ${copy.file} and keeps the current file beside it`,
    repair: async () => restore(backend, environment, copy),
  });

/** `why` says on which engine the environment is, `record` is the URN of what recorded that. */
export const moveStep = (environment: string, why: string, record: string): Finding =>
  step({
    id: "other-engine",
    what: why,
    fix:
      "npx pulumi refresh forgets what is not on this engine, and npx pulumi up creates it here; the other engine " +
      "keeps its objects, volumes and their data included",
    repair: async () => {
      await refuseUnknown(environment);
      // The engine of a practice node that is not here does not answer; the `up` below recreates
      // the node.
      await pulumiAnywhere(environment, ["refresh", "--clear-pending-creates"]);
      await pulumiAnywhere(environment, ["up", "--replace", record]);
    },
  });

/** `what` says why the state may be out of date. */
export const refreshStep = (environment: string, what: string): Finding =>
  step({
    id: "state-behind",
    what,
    fix:
      "npx pulumi refresh --clear-pending-creates reads the actual state, then containers and networks of this " +
      "environment that the state does not know are removed; volumes are kept",
    repair: async () => {
      // A missing host makes the refresh fail; the next `up` recreates it.
      await pulumi(environment, ["refresh", "--clear-pending-creates"]);
      await removeUnknown(environment);
    },
  });
