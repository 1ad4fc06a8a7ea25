import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { logInfo, logWarning } from "../../internal/pulumi/log.ts";
import { probesOn } from "../../internal/pulumi/probing.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { veto } from "../../internal/pulumi/veto.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { causeOf } from "../../internal/util/userError.ts";
import type { ContainerArgs } from "../args/args.ts";
import type { ContainerContext } from "../declare/context.ts";
import type { Recheck } from "../declare/release.ts";
import { declareContainerStep } from "../declare/steps.ts";
import { isCrashing, isFine, judgeAtAGlance, STEADY_SEC } from "./life.ts";
import type { Start } from "./restart.ts";
import { startProblem, timeLimitSec } from "./wait.ts";

/**
 * Returns a function that looks again at a container that has been ready. `former` is the container
 * as the update has found it.
 */
export function rechecker(
  context: ContainerContext,
  args: ContainerArgs,
  start: Start,
  former: InspectedContainer | undefined,
  hasFailed: boolean,
): () => Promise<Recheck> {
  if (hasFailed) return async () => ({ state: "failed" });
  let shared: Promise<Recheck> | undefined;
  return async () => {
    shared ??= recheck(context, args, start, start.wasReady ? former : undefined);
    const result = await shared;
    // A failure is final, because its step can be declared only once.
    if (result.state !== "failed") shared = undefined;
    return result;
  };
}

async function recheck(
  context: ContainerContext,
  args: ContainerArgs,
  { id, wasReady }: Start,
  before: InspectedContainer | undefined,
): Promise<Recheck> {
  const { engine, life, component } = context;
  const isExempt = pulumi.runtime.isDryRun() || life.kind === "job" || (wasReady && !probesOn());
  if (!engine || !id || isExempt) return { state: "unchecked" };
  // After an error, the wait asks again, and reports an engine that stays silent.
  const found = await engine.inspect(id).catch((error) => new Error(causeOf(error)));
  if (found instanceof Error) return awaitRecovery(context, args, id);
  const verdict = judgeAtAGlance(life, found);
  const mustSettle = found !== undefined && isCrashing(found, before);
  if (isFine(verdict) || (verdict === "unsteady" && !mustSettle)) return { state: "fine", found };

  const excuse = args.release?.excuse;
  if (excuse !== undefined && verdict !== "starting" && verdict !== "unsteady") {
    await logWarning(
      `the container is not ready. The update goes on, because ${excuse}`,
      component,
    );
    return { state: "failed" };
  }
  // This update may have just mended the cause, such as a stopped database.
  if (verdict !== "dead") await logInfo(`waiting: the container is ${verdict}`, component);
  const cause = verdict === "unhealthy" ? await args.release?.networkCause() : undefined;
  if (cause !== undefined)
    return awaitRecovery(context, { ...args, healthTimeoutSec: CUT_OFF_SEC }, id);
  return awaitRecovery(context, mustSettle ? await withSteadyTime(args) : args, id);
}

async function withSteadyTime(args: ContainerArgs): Promise<ContainerArgs> {
  const healthTimeoutSec = (await timeLimitSec(args)) + STEADY_SEC;
  return { ...args, stayUpSec: Math.max(args.stayUpSec ?? 0, STEADY_SEC), healthTimeoutSec };
}

/** How long to wait for a container that is proven to be cut off from a peer. */
const CUT_OFF_SEC = 10;

async function awaitRecovery(
  context: ContainerContext,
  args: ContainerArgs,
  id: string,
): Promise<Recheck> {
  const { name, component, engine } = context;
  const excuse = args.release?.excuse;
  const problem = await startProblem(context, args, id, { hasBeenReady: true });
  if (problem === undefined)
    return { state: "recovered", found: await engine?.inspect(id).catch(() => undefined) };
  if (excuse !== undefined) {
    await logWarning(`the update goes on, because ${excuse}, although ${problem}`, component);
    return { state: "failed" };
  }
  // Unlike an exception, a step blocks no refresh, no destroy and no update with another target.
  const refusal = veto(`${name} is still ready`, problem);
  await valueIfKnown(declareContainerStep(context, "failed", local.Command, {}, refusal).urn);
  return { state: "failed" };
}
