import { isDeepStrictEqual } from "node:util";
import { ImageCheckRecord } from "../../internal/state/records/container.ts";
import type { ContainerArgs } from "../args/args.ts";
import { NO_HEALTHCHECK } from "../args/healthProbes.ts";
import { type ContainerContext, labelledDigests } from "./context.ts";
import { recordedStep } from "./steps.ts";
import { takeOverPhaseOf } from "./takeOver.ts";

/**
 * Decides whether the image's health check counts if the arguments do not say so. A resource that
 * was made with the check switched off keeps that setting, because a change replaces the container.
 */
export async function withImageCheck(
  context: ContainerContext,
  args: ContainerArgs,
): Promise<ContainerContext> {
  // A Compose file says what is expected of its services.
  if (args.life || args.job) return context;
  if (args.imageHealthcheck || (await honoursImageCheck(context)))
    return { ...context, honoursImageCheck: true };
  if (context.life.healthcheck !== "optional") return context;
  return {
    ...context,
    inputs: { ...context.inputs, healthcheck: NO_HEALTHCHECK },
    life: { ...context.life, healthcheck: "ignored" },
  };
}

async function honoursImageCheck(context: ContainerContext): Promise<boolean> {
  const { old } = context;
  const ready = await recordedStep(context, "ready");
  if (ready) return ImageCheckRecord.read(ready) !== undefined;
  if (!old || (await takeOverPhaseOf(context)) === "record") return true;
  // The container has never been ready, or is older than the step `ready`.
  const isOff = isDeepStrictEqual(old.healthcheck?.tests, NO_HEALTHCHECK.tests);
  return labelledDigests(old) !== undefined && !isOff;
}
