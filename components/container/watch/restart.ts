import { logWarning } from "../../internal/pulumi/log.ts";
import { runCountOf } from "../../internal/pulumi/onDemand.ts";
import { reportDrift } from "../../internal/pulumi/probing.ts";
import { perRun, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { type InspectedContainer, joinedContainerIds } from "../../internal/util/inspected.ts";
import { quote, quoteIfNeeded } from "../../internal/util/quote.ts";
import type { ContainerArgs } from "../args/args.ts";
import { type ContainerContext, inspectRecordedContainer } from "../declare/context.ts";
import type { DeclaredContainer } from "../declare/resource.ts";
import { recordedStep, runRepairStep } from "../declare/steps.ts";
import { hasJustCrashed, isDown } from "./life.ts";
import type { FormerRun } from "./stopped.ts";

/** The current run of a container, from its last start by Pulumi. */
export interface Start {
  /** The container's id; undefined in a preview that creates the container. */
  readonly id: string | undefined;
  /** True if this update keeps an existing container. */
  readonly isOld: boolean;
  /** True if an earlier update has seen the container become ready after this start. */
  readonly wasReady: boolean;
  /** How often the step `restart` has run. */
  readonly restartCount: number;
}

/** The ids of the containers that this run restarts, or would restart if it were no preview. */
const restartedIds = perRun(() => new Set<string>());

/**
 * Declares the step `restart`. The step restarts a container that failed to become ready in an
 * earlier update, and revives a container that has stopped since the last update.
 */
export async function restartIfNeeded(
  context: ContainerContext,
  args: ContainerArgs,
  { container, isUpgrade, isTakenOver }: DeclaredContainer,
  former: FormerRun | undefined,
): Promise<Start> {
  const id = await valueIfKnown(container.id);
  const isOld = Boolean(id) && (isTakenOver || id === context.old?.id);
  const [readyId, readyCount = 0] = (await recordedStep(context, "ready"))?.triggers ?? [];
  const earlierCount = runCountOf(await recordedStep(context, "restart"));
  const isRecordedAsReady = readyId === id && readyCount === earlierCount;
  const wasReady = isOld && (isUpgrade || isTakenOver || isRecordedAsReady);

  const commands: string[] = [];
  if (id && isOld && !args.job && !former?.isFinished) {
    const drift = former && (await serviceDrift(context, former));
    if (drift) {
      await reportDrift(`container ${context.old?.name}: ${drift}`, context.component);
      // After a refresh, the provider has already started an exited container.
      commands.push(
        `attach ${former.found.State.Status === "exited" ? "start" : "restart"} ${quote(id)}`,
      );
    } else if (!wasReady && (await isStillFailing(context, id))) {
      commands.push(`attach restart ${quote(id)}`);
    } else if (wasReady && former) {
      await warnIfUnwell(context, former);
    }
  }
  await runRepairStep(context, "restart", commands, container);
  if (!id || commands.length === 0) return { id, isOld, wasReady, restartCount: earlierCount };
  restartedIds().add(id);
  return { id, isOld, wasReady: false, restartCount: earlierCount + 1 };
}

const describeState = ({ State: { Status, ExitCode } }: InspectedContainer): string =>
  Status === "exited" ? `has exited with code ${ExitCode}` : `is ${Status}`;

/** Returns the reason why a container must be started again, if there is a reason. */
async function serviceDrift(
  { engine }: ContainerContext,
  { found, verdict }: FormerRun,
): Promise<string | undefined> {
  if (isDown(verdict)) return `the container ${describeState(found)}`;
  // Each start gives a container new namespaces, while a sidecar stays in the old namespaces.
  for (const id of joinedContainerIds(found)) {
    const owner = engine && (await inspectRecordedContainer(engine, id).catch(() => undefined));
    const isNewer = owner && Date.parse(owner.State.StartedAt) > Date.parse(found.State.StartedAt);
    if (isNewer || restartedIds().has(id))
      return "the container shares a namespace of a container that has been restarted";
  }
  return undefined;
}

/**
 * Returns true if a container that never became ready is now stopped, crash-looping or failing its
 * health check. Returns false if the engine does not respond, because `startProblem` reports that
 * error.
 */
async function isStillFailing({ engine }: ContainerContext, id: string): Promise<boolean> {
  const found = await engine?.inspect(id).catch(() => undefined);
  if (!found) return false;
  const { Status, Health } = found.State;
  if (Status !== "running") return true;
  if (Health?.Status === "healthy") return false;
  const hasFailedProbe = Boolean(Health?.Log?.at(-1)?.ExitCode);
  return hasJustCrashed(found) || hasFailedProbe;
}

/** Warns about a running container that this update leaves alone, although it is not working. */
async function warnIfUnwell({ component }: ContainerContext, { found }: FormerRun): Promise<void> {
  const name = found.Name.slice(1);
  const warn = (text: string) =>
    logWarning(`container ${name} ${text}; see docker logs ${quoteIfNeeded(name)}`, component);
  const { Health } = found.State;
  if (Health?.Status === "unhealthy") await warn("fails its health check");
  else if (Health?.Status !== "healthy" && hasJustCrashed(found))
    await warn("has just been restarted after a crash");
}
