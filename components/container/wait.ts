import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { connection, valueIfKnown } from "../lib/pulumi/sdk.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import type { ContainerArgs } from "./args.ts";
import type { ContainerContext } from "./context.ts";
import { crashLoopDetector } from "./crashLoop.ts";
import { retryTimeSec } from "./healthProbes.ts";
import { SHOWN_OUTPUT_LINES, startReport } from "./report.ts";
import { secretsOf } from "./secrets.ts";

const STAY_UP_SEC = 3;
export const READY_SEC = 60;
/**
 * The interval of the readiness poll. Polls are aligned to the clock, so that all waiting
 * containers share one `docker inspect` command.
 */
const POLL_MS = 500;

const NO_IMAGE_CHECK = "the image has no health check: omit imageHealthcheck";
const NO_COMPOSE_CHECK =
  "another service waits for this service's health, " +
  "but neither the service nor its image has a health check. " +
  "Add healthcheck to the service, or use the condition service_started";

export const hasCompleted = ({ State }: InspectedContainer): boolean =>
  State.Status === "exited" && State.ExitCode === 0;
const hasCheck = (args: ContainerArgs): boolean =>
  args.healthcheck !== undefined || args.imageHealthcheck === true;
const isAwaited = (args: ContainerArgs): boolean =>
  !args.job && (hasCheck(args) || args.stayUpSec !== 0);

export async function timeLimitSec({
  healthTimeoutSec,
  healthcheck,
}: Partial<ContainerArgs>): Promise<number> {
  const check = await valueIfKnown(healthcheck);
  return (
    (await valueIfKnown(healthTimeoutSec)) ??
    READY_SEC + (typeof check === "object" ? retryTimeSec(check) : 0)
  );
}

/**
 * Waits for a newly started container to become ready. Returns an error message if the container
 * does not become ready, otherwise undefined. The wait continues while the engine restarts a
 * crashed container, because a later start may succeed.
 */
export async function startProblem(
  { engine, component, inputs, old }: ContainerContext,
  args: ContainerArgs,
  id: string,
): Promise<string | undefined> {
  if (!engine || !isAwaited(args) || pulumi.runtime.isDryRun()) return undefined;
  const end = Date.now() + 1000 * (await timeLimitSec(args));
  const report = async (found: InspectedContainer) => {
    // Reading the logs can fail, because some logging drivers store no logs.
    const output = await engine.logs(id, SHOWN_OUTPUT_LINES).catch(() => undefined);
    return startReport({
      found,
      output,
      args,
      secrets: await secretsOf(inputs, args),
      exited: found.State.Status !== "running" || found.RestartCount > 0,
    });
  };
  let runningSince = Date.now();
  let restartCount = 0;
  // At a first deploy, a service may be waiting for something outside of its project.
  const isCrashLoop = crashLoopDetector(
    old && !args.likeCompose?.isRetriedJob ? args.release : undefined,
  );
  // Stop polling when the update ends. With Pulumi's Automation API, this process keeps running
  // after a failed update.
  while (connection()?.isOpen()) {
    await setTimeout(POLL_MS - (Date.now() % POLL_MS));
    const now = Date.now();
    const found = await engine.inspect(id).catch((error: Error) => error);
    if (found instanceof Error) {
      if (now < end) continue;
      return `cannot tell whether the container is ready: ${found.message}`;
    }
    if (!found) return "the container is gone; pulumi up --refresh creates it again";
    const { Status } = found.State;
    const hasCrashed = Status !== "running" || found.RestartCount !== restartCount;
    if (hasCrashed) runningSince = Date.now();
    const progress = args.likeCompose?.isRetriedJob
      ? jobProgress(found, hasCrashed)
      : serviceProgress(found, args, now - runningSince);
    if (progress === "ready") return undefined;
    if (progress === "lacks check") return args.likeCompose ? NO_COMPOSE_CHECK : NO_IMAGE_CHECK;
    const isLate = now >= end && progress !== "working";
    if (isLate || isCrashLoop(found.RestartCount) || ["exited", "dead"].includes(Status))
      return report(found);
    // Warn at the container's first restart. Join the report into one line, because Pulumi shows
    // only the first line of a message until the update ends.
    if (restartCount === 0 && found.RestartCount > 0)
      await pulumi.log.warn(
        `still waiting: ${(await report(found)).replaceAll("\n", " | ")}`,
        component,
      );
    restartCount = found.RestartCount;
  }
  return "the update ended before the container was ready";
}

/** No time limit applies to a container that is `working`. */
type Progress = "ready" | "working" | "not ready" | "lacks check";

function jobProgress(found: InspectedContainer, hasCrashed: boolean): Progress {
  if (hasCompleted(found)) return "ready";
  return hasCrashed ? "not ready" : "working";
}

function serviceProgress(
  found: InspectedContainer,
  args: ContainerArgs,
  runningMs: number,
): Progress {
  const { Status, Health } = found.State;
  const { likeCompose, stayUpSec = STAY_UP_SEC } = args;
  const needsHealth = likeCompose
    ? likeCompose.requiresCheck || Health !== undefined
    : hasCheck(args);
  if (Status === "running" && needsHealth && !Health) return "lacks check";
  const passes = needsHealth ? Health?.Status === "healthy" : runningMs >= 1000 * stayUpSec;
  if (Status === "running" && passes) return "ready";
  if (!likeCompose) return "not ready";
  if (!likeCompose.requiresCheck && hasCompleted(found)) return "ready";
  // The engine ends the state `starting` after the health check's retries, whose number may come
  // from the image.
  return Health?.Status === "starting" && found.RestartCount === 0 ? "working" : "not ready";
}
