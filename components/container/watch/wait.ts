import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { logWarning } from "../../internal/pulumi/log.ts";
import { connection, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import type { ContainerArgs } from "../args/args.ts";
import { retryTimeSec } from "../args/healthProbes.ts";
import { secretsOf } from "../args/secrets.ts";
import type { ContainerContext } from "../declare/context.ts";
import { afterCause } from "../declare/release.ts";
import { adviceOnArguments } from "./advice.ts";
import { crashLoopDetector } from "./crashLoop.ts";
import { isFine, judge, type Life } from "./life.ts";
import { SHOWN_OUTPUT_LINES, startReport } from "./report.ts";

const STAY_UP_SEC = 3;
const READY_SEC = 60;
/**
 * The interval of the readiness poll. Polls are aligned to the clock, so that all waiting
 * containers share one `docker inspect` command.
 */
const POLL_MS = 500;

const hasCheck = (args: ContainerArgs): boolean =>
  args.healthcheck !== undefined || args.imageHealthcheck === true;
const isAwaited = (args: ContainerArgs): boolean =>
  !args.job && (hasCheck(args) || args.stayUpSec !== 0);

export function lifeFromArguments(args: ContainerArgs): Life {
  if (args.job) return { kind: "job", healthcheck: "ignored" };
  if (hasCheck(args)) return { kind: "server", healthcheck: "required" };
  const mayExit = args.stayUpSec === 0 && args.restart === "no";
  if (args.stayUpSec === 0 || args.imageHealthcheck === false)
    return { kind: mayExit ? "task" : "server", healthcheck: "ignored" };
  // The timings of an image's check are unknown here, so the engine decides when a result is due.
  const awaitsFirstResult = args.healthTimeoutSec === undefined;
  return { kind: "server", healthcheck: "optional", awaitsFirstResult };
}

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
 * Waits for a started container to become ready. Returns an error message if the container
 * does not become ready, otherwise undefined. The wait continues while the engine restarts a
 * crashed container, because a later start may succeed.
 */
export async function startProblem(
  { engine, component, inputs, old, life }: ContainerContext,
  args: ContainerArgs,
  id: string,
  { hasBeenReady = false } = {},
): Promise<string | undefined> {
  if (!engine || !isAwaited(args) || pulumi.runtime.isDryRun()) return undefined;
  const { stayUpSec = STAY_UP_SEC, advice = adviceOnArguments(args) } = args;
  const limitSec = await timeLimitSec(args);
  const end = Date.now() + 1000 * limitSec;
  const report = async (found: InspectedContainer, expiredLimitSec?: number, cause?: string) => {
    // Reading the logs can fail, because some logging drivers store no logs.
    const output = await engine.logs(id, SHOWN_OUTPUT_LINES).catch(() => undefined);
    const secrets = await secretsOf(inputs, args);
    const exited = found.State.Status !== "running" || (found.RestartCount > 0 && !hasBeenReady);
    const start = { found, output, secrets, exited, hasBeenReady, expiredLimitSec };
    return afterCause(cause, startReport(start, cause === undefined ? advice : undefined));
  };
  const finalReport = async (found: InspectedContainer, expiredLimitSec?: number) =>
    report(found, expiredLimitSec, await args.release?.networkCause());
  let runningSince = Date.now();
  let restartCount = 0;
  // At a first deploy, a service may be waiting for something outside of its project.
  const isCrashLoop = crashLoopDetector(old && life.kind !== "job" ? args.release : undefined);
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
    const isSteady = life.kind === "job" ? !hasCrashed : now - runningSince >= 1000 * stayUpSec;
    const verdict = judge(life, found, { isSteady });
    if (isFine(verdict)) return undefined;
    if (verdict === "lacks check") return advice.missingCheck;
    if (verdict === "dead" || isCrashLoop(found.RestartCount)) return finalReport(found);
    // The engine ends the state `starting` after the health check's retries, whose number may come
    // from the image.
    const isEngineTiming = verdict === "starting" && found.RestartCount === 0;
    const hasLimit = verdict !== "working" && !(isEngineTiming && life.awaitsFirstResult);
    if (hasLimit && now >= end) return finalReport(found, limitSec);
    // Warn at the container's first restart. Join the report into one line, because Pulumi shows
    // only the first line of a message until the update ends.
    if (restartCount === 0 && found.RestartCount > 0)
      await logWarning(
        `still waiting: ${(await report(found)).replaceAll("\n", " | ")}`,
        component,
      );
    restartCount = found.RestartCount;
  }
  return "the update ended before the container was ready";
}
