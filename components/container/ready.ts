import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { veto } from "../lib/pulumi/veto.ts";
import { quote } from "../lib/util/quote.ts";
import type { ContainerArgs } from "./args.ts";
import type { ContainerContext } from "./context.ts";
import type { DeclaredContainer } from "./resource.ts";
import { recordedStep, repair, step } from "./steps.ts";
import { needsRestart, startProblem } from "./wait.ts";

/**
 * Declares the step `ready`, which enters the state once the container has been ready, and fails
 * otherwise. The step runs no command: the wait only reads, so it happens before the step and takes
 * none of Pulumi's parallel slots. A container that has failed before gets another chance in the
 * step `restart`. The result resolves after the step.
 */
export async function becomeReady(
  context: ContainerContext,
  args: ContainerArgs,
  declared: DeclaredContainer,
  wasCutOff: boolean,
): Promise<pulumi.Output<unknown>> {
  const { container, isUpgrade, isTakenOver, unlabelled } = declared;
  const [id, last] = await Promise.all([
    valueIfKnown(container.id),
    recordedStep(context, "ready"),
  ]);
  const isOld = Boolean(id) && (isTakenOver || id === context.old?.id);
  const wasReady = isOld && (isUpgrade || isTakenOver || last?.triggers?.[0] === id);
  const restarts = id && isOld && !wasReady && (await needsRestart(context, args, id));
  await repair(context, "restart", restarts ? [`attach restart ${quote(id)}`] : [], container);
  const waits = !wasReady || (wasCutOff && args.restartOnReconnect);
  const problem = id && waits ? await startProblem(context, args, id) : undefined;
  if (problem && wasReady) await pulumi.log.warn(problem, context.component);

  // Release 1.0.0 stored a `docker stop` as this step's deletion. An update to inputs without any
  // command drops it and runs nothing.
  const inputs = {
    environment: isOld && unlabelled ? { DIGESTS: unlabelled } : undefined,
    triggers: [container.id],
  };
  const ready = step(context, "ready", local.Command, inputs, {
    // The step must follow its container, which can be unprotected and replaced in one update.
    protect: false,
    // After an update that failed for lack of an alias, Pulumi no longer passes the component's
    // aliases on, and would delete this step.
    ...(last && context.opts?.aliases && { aliases: [last.urn] }),
    ...veto(`${context.urns[0]} ready`, problem),
  });
  // Unlike the step's id, its URN is known in the preview of an upgrade, which then shows no change
  // of what depends on the container.
  return problem ? ready.id : ready.urn;
}
