import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { connection, valueIfKnown } from "../lib/pulumi/sdk.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import type { ContainerArgs } from "./args.ts";
import type { ContainerContext } from "./context.ts";
import { retryTimeSec } from "./healthProbes.ts";
import { LINES, startReport } from "./report.ts";

const STAY_UP_SEC = 3;
const READY_SEC = 60;
/** All containers are inspected at the same moments, so that they share a command. */
const POLL_MS = 500;

const NO_IMAGE_CHECK = "the image has no health check: omit imageHealthcheck";
const NO_COMPOSE_CHECK =
  "another service waits for this service's health, but neither the service nor its image has a health check. " +
  "Add healthcheck to the service, or use the condition service_started";

const hasCompleted = ({ State }: InspectedContainer): boolean =>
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
 * Whether a container that has not been ready yet shows a failure. If the engine does not answer,
 * the wait reports that.
 */
export async function needsRestart(
  { engine }: ContainerContext,
  args: ContainerArgs,
  id: string,
): Promise<boolean> {
  const found = args.job ? undefined : await engine?.inspect(id).catch(() => undefined);
  if (!found) return false;
  const { Status, Health, StartedAt } = found.State;
  // One that keeps crashing also runs for moments, and a preview and its update must agree.
  const hasJustCrashed =
    found.RestartCount > 0 && Date.now() - Date.parse(StartedAt) < 1000 * READY_SEC;
  return (
    Status !== "running" ||
    (Health?.Status !== "healthy" && (hasJustCrashed || Boolean(Health?.Log?.at(-1)?.ExitCode)))
  );
}

/**
 * Waits for a container that has just been started, and says why it is not ready. One that is
 * restarted may still succeed.
 */
export async function startProblem(
  { engine, component }: ContainerContext,
  args: ContainerArgs,
  id: string,
): Promise<string | undefined> {
  if (!engine || !isAwaited(args) || pulumi.runtime.isDryRun()) return undefined;
  const end = Date.now() + 1000 * (await timeLimitSec(args));
  const report = async (found: InspectedContainer) => {
    // Some log drivers keep nothing.
    const output = await engine.logs(id, LINES).catch(() => undefined);
    return startReport({
      found,
      output,
      args,
      exited: found.State.Status !== "running" || found.RestartCount > 0,
    });
  };
  let [since, restarts] = [Date.now(), 0];
  // With the Automation API the process outlives a failed update.
  while (connection()?.isOpen()) {
    await setTimeout(POLL_MS - (Date.now() % POLL_MS));
    const now = Date.now();
    const found = await engine.inspect(id).catch((error: Error) => error);
    if (found instanceof Error) {
      if (now < end) continue;
      return `cannot tell whether the container is ready: ${found.message}`;
    }
    if (!found) return "the container is gone; pulumi up --refresh creates it again";
    const { Status, Health } = found.State;
    if (Status !== "running" || found.RestartCount !== restarts) since = Date.now();
    const needsHealth = args.likeCompose
      ? args.likeCompose.requiresCheck || Health !== undefined
      : hasCheck(args);
    if (Status === "running" && needsHealth && !Health)
      return args.likeCompose ? NO_COMPOSE_CHECK : NO_IMAGE_CHECK;
    const passes = needsHealth
      ? Health?.Status === "healthy"
      : now - since >= 1000 * (args.stayUpSec ?? STAY_UP_SEC);
    if (Status === "running" && passes) return undefined;
    if (args.likeCompose && !args.likeCompose.requiresCheck && hasCompleted(found))
      return undefined;
    // Compose has no time limit: the engine ends the state `starting` after the retries of the
    // check, which may be the image's.
    const isPending = args.likeCompose && Health?.Status === "starting" && found.RestartCount === 0;
    if ((now >= end && !isPending) || ["exited", "dead"].includes(Status)) return report(found);
    // Until the update ends, Pulumi shows only the first line of a message.
    if (restarts === 0 && found.RestartCount > 0)
      await pulumi.log.warn(
        `still waiting: ${(await report(found)).replaceAll("\n", " | ")}`,
        component,
      );
    restarts = found.RestartCount;
  }
  return "the update has ended";
}
