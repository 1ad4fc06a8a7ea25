import { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { logWarning } from "../../internal/pulumi/log.ts";
import { veto } from "../../internal/pulumi/veto.ts";
import { DigestsRecord, ImageCheckRecord } from "../../internal/state/records/container.ts";
import type { ContainerArgs } from "../args/args.ts";
import type { ContainerContext } from "../declare/context.ts";
import type { DeclaredContainer } from "../declare/resource.ts";
import { declareContainerStep, recordedStep } from "../declare/steps.ts";
import type { Start } from "./restart.ts";
import { startProblem } from "./wait.ts";

/**
 * Waits for the container to become ready, then declares the helper resource `-ready`. That
 * resource is recorded in the Pulumi state if the container became ready, and fails otherwise. The
 * resource runs no command: waiting only reads from the engine, so the program does the waiting and
 * uses none of Pulumi's parallel slots. The output `done` resolves after `-ready` is done.
 */
export async function becomeReady(
  context: ContainerContext,
  args: ContainerArgs,
  { container, unlabelled }: DeclaredContainer,
  { id, isOld, wasReady, restartCount }: Start,
  wasDisconnected: boolean,
): Promise<{ readonly done: pulumi.Output<unknown>; readonly hasFailed: boolean }> {
  const last = await recordedStep(context, "ready");
  const waits = !wasReady || (wasDisconnected && args.restartOnReconnect);
  const problem = id && waits ? await startProblem(context, args, id) : undefined;
  const isTolerated = problem !== undefined && context.life.isOptional === true;
  if (isTolerated) await warnOfOptionalFailure(problem, context.component);
  else if (problem && wasReady) await logWarning(problem, context.component);
  // With the count, a restarted service counts as ready only once it has become ready again.
  const readyRun = restartCount === 0 ? [container.id] : [container.id, restartCount];

  const record = {
    ...(isOld && unlabelled && DigestsRecord.write({ digests: unlabelled })),
    ...(context.honoursImageCheck && ImageCheckRecord.write({ imageCheck: "default" })),
  };
  // The step has no command, so an update also drops the `docker stop` that an old state may have
  // as the step's delete command.
  const inputs = {
    environment: Object.keys(record).length > 0 ? record : undefined,
    triggers: isTolerated ? ["not ready"] : readyRun,
  };
  const ready = declareContainerStep(context, "ready", local.Command, inputs, {
    // Never set Pulumi's `protect` on the helper resource `-ready`: the resource is replaced with
    // its container, and one update can both unprotect and replace the container.
    protect: false,
    // Give the container's helper resource `-ready` an explicit alias. After an update has failed
    // because an alias was missing, Pulumi no longer passes the component's aliases on to its
    // children, and would delete the resource.
    ...(last && context.opts?.aliases && { aliases: [last.urn] }),
    ...veto(`${context.name} is ready`, isTolerated ? undefined : await withNote(problem, args)),
  });
  // If the container is ready, return the URN of the helper resource `-ready` and not its id. The
  // preview of an upgrade from an earlier dockernet release knows only the URN, and an unknown id
  // would show false changes to the container's dependents.
  return { done: problem ? ready.id : ready.urn, hasFailed: problem !== undefined };
}

async function withNote(
  problem: string | undefined,
  { release }: ContainerArgs,
): Promise<string | undefined> {
  const note = problem && (await release?.failureNote());
  return note ? `${problem}\n${note}` : problem;
}

export const warnOfOptionalFailure = (problem: string, component: pulumi.Resource): Promise<void> =>
  logWarning(`the update goes on, because of required: false, although ${problem}`, component);
