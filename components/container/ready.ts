import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { veto } from "../lib/pulumi/veto.ts";
import { quote } from "../lib/util/quote.ts";
import type { ContainerArgs } from "./args.ts";
import type { ContainerContext } from "./context.ts";
import type { DeclaredContainer } from "./resource.ts";
import { declareContainerStep, recordedStep, runRepairStep } from "./steps.ts";
import { needsRestart, startProblem } from "./wait.ts";

/**
 * Waits for the container to become ready, then declares the helper resource `-ready`. That
 * resource is recorded in the Pulumi state if the container became ready, and fails otherwise. The
 * resource runs no command: waiting only reads from the engine, so the program does the waiting and
 * uses none of Pulumi's parallel slots. A container that failed in an earlier update is first
 * restarted by the helper resource `-restart`. The returned output resolves after `-ready` is done.
 */
export async function becomeReady(
  context: ContainerContext,
  args: ContainerArgs,
  declared: DeclaredContainer,
  wasDisconnected: boolean,
): Promise<pulumi.Output<unknown>> {
  const { container, isUpgrade, isTakenOver, unlabelled } = declared;
  const [id, last] = await Promise.all([
    valueIfKnown(container.id),
    recordedStep(context, "ready"),
  ]);
  const isOld = Boolean(id) && (isTakenOver || id === context.old?.id);
  const wasReady = isOld && (isUpgrade || isTakenOver || last?.triggers?.[0] === id);
  const restarts = id && isOld && !wasReady && (await needsRestart(context, args, id));
  await runRepairStep(
    context,
    "restart",
    restarts ? [`attach restart ${quote(id)}`] : [],
    container,
  );
  const waits = !wasReady || (wasDisconnected && args.restartOnReconnect);
  const problem = id && waits ? await startProblem(context, args, id) : undefined;
  if (problem && wasReady) await pulumi.log.warn(problem, context.component);

  // dockernet 1.0.0 recorded `docker stop` as the delete command of the container's helper resource
  // `-ready`. Updating that resource to inputs without any command removes the delete command and
  // runs nothing.
  const inputs = {
    environment: isOld && unlabelled ? { DIGESTS: unlabelled } : undefined,
    triggers: [container.id],
  };
  const ready = declareContainerStep(context, "ready", local.Command, inputs, {
    // Never set Pulumi's `protect` on the helper resource `-ready`: the resource is replaced with
    // its container, and one update can both unprotect and replace the container.
    protect: false,
    // Give the container's helper resource `-ready` an explicit alias. After an update has failed
    // because an alias was missing, Pulumi no longer passes the component's aliases on to its
    // children, and would delete the resource.
    ...(last && context.opts?.aliases && { aliases: [last.urn] }),
    ...veto(`${context.urns[0]} ready`, problem),
  });
  // If the container is ready, return the URN of the helper resource `-ready` and not its id. The
  // preview of an upgrade from an earlier dockernet release knows only the URN, and an unknown id
  // would show false changes to the container's dependents.
  return problem ? ready.id : ready.urn;
}
