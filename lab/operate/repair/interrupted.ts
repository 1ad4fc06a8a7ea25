import {
  DIGESTS_LABEL,
  type Finding,
  nameOf,
  type StoredResource,
} from "../../../components/internal/index.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { sortPendingScripts, withPendingScripts } from "../../recovery/pendingScripts.ts";
import { exportState, importState } from "../../recovery/stack.ts";
import { step } from "../../recovery/step.ts";
import { restore } from "../state/copies.ts";
import type { LostState } from "../state/lost.ts";
import { pulumi, pulumiOnAnyEngine } from "../state/pulumi.ts";
import { refuseUnknown, removeUnknown } from "./leftovers.ts";

/**
 * True if an update was interrupted before the Pulumi state recorded a container or its last helper
 * resource, `NAME-ready`. Such a container may still pass its checks. Containers from earlier
 * releases never had that resource and do not count; they are recognised by lacking the Docker
 * label DIGESTS_LABEL.
 */
export const hasUnfinishedContainer = (resources: readonly StoredResource[]): boolean =>
  resources
    .filter(({ type }) => type === "dockernet:index:Container")
    .some((component) => {
      const child = (suffix: string) =>
        resources.find(
          (each) => each.parent === component.urn && nameOf(each) === nameOf(component) + suffix,
        );
      const container = child("");
      if (!container) return true;
      if (child("-ready")) return false;
      return JSON.stringify(container.outputs?.labels ?? []).includes(DIGESTS_LABEL);
    });

export const restoreStateStep = (
  environment: string,
  backend: string,
  { copy, why }: LostState,
): Finding =>
  step({
    id: "state-lost",
    what:
      `${why}; the newest good copy is from ${copy.time.toISOString()}, ` +
      `with ${copy.resources} resources`,
    fix: `restores ${copy.file}; the current state file is renamed and kept`,
    repair: async () => restore(backend, environment, copy),
  });

/**
 * Returns the repair step that moves an environment to the current Docker engine. `why` is the
 * message that names the old engine, and `record` is the URN of the resource that stores the old
 * engine's identity in the Pulumi state.
 */
export const moveStep = (environment: string, why: string, record: string): Finding =>
  step({
    id: "other-engine",
    what: why,
    fix:
      "npx pulumi refresh drops the objects that this engine lacks from the state, " +
      "and npx pulumi up creates them on this engine; the other engine keeps its " +
      "objects, volumes and their data included",
    repair: async () => {
      await refuseUnknown(environment);
      // Ignore a failed `pulumi refresh`. The practice nodes (containers that stand in for hosts)
      // do not exist on the new Docker engine yet, so the engines inside the nodes cannot respond.
      // The following `pulumi up` recreates the nodes.
      await pulumiOnAnyEngine(environment, ["refresh", "--clear-pending-creates"]);
      await pulumiOnAnyEngine(environment, ["up", "--replace", record]);
    },
  });

/**
 * Returns a repair step that refreshes the Pulumi state, and removes the environment's containers
 * and networks that the state does not record. `what` tells the user why the state may be out of
 * date.
 */
export const refreshStep = (environment: string, what: string): Finding =>
  step({
    id: "state-behind",
    what,
    fix:
      "records the scripts that have finished meanwhile; " +
      "npx pulumi refresh --clear-pending-creates reads the actual state, then " +
      "containers and networks of this environment that the state does not know " +
      "are removed; volumes are kept",
    repair: async () => {
      await recordFinishedScripts(environment);
      // Ignore the exit code: the refresh fails if a host is missing, and the next `pulumi up`
      // recreates that host.
      await pulumi(environment, ["refresh", "--clear-pending-creates"]);
      await removeUnknown(environment);
    },
  });

/**
 * A host that does not answer is no obstacle: the `pulumi up` at the end of the plan starts or
 * recreates that host, and a script then finds its own object.
 */
async function recordFinishedScripts(environment: string): Promise<void> {
  const exported = await exportState(environment);
  const resources = exported.deployment?.resources ?? [];
  const scripts = sortPendingScripts(exported.deployment?.pending_operations ?? [], resources, []);
  if (scripts.toRecord.length + scripts.toRerun.length === 0) return;
  const recorded = await withPendingScripts(scripts, resources, PROJECT, (name, reason) =>
    console.log(
      `${name} stays unrecorded, and npx lab sweep finds what that script has left: ${reason}`,
    ),
  );
  await importState(environment, exported, recorded);
}
