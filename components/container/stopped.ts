import { probesOn, reportUnknown } from "../lib/pulumi/probing.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import type { ContainerArgs } from "./args.ts";
import { type ContainerContext, inspectRecordedContainer } from "./context.ts";
import { hasCompleted } from "./wait.ts";

/** A container that exits by itself this soon after its start is a task, not a server. */
const BRIEF_RUN_MS = 10_000;

/** The existing container, as it was before the provider's step could start it. */
export interface FormerRun {
  readonly found: InspectedContainer;
  /** True for a Compose service that has completed its task, and must not be started again. */
  readonly isFinished: boolean;
}

/** Returns undefined for a job, and if the container is new, is gone or cannot be inspected. */
export async function formerRunOf(
  { engine, old, component }: ContainerContext,
  args: ContainerArgs,
): Promise<FormerRun | undefined> {
  if (!engine || !old || args.job || !probesOn()) return undefined;
  // The check of the container's networks has already reported an engine that does not answer.
  const found = await inspectRecordedContainer(engine, old.id).catch(() => undefined);
  if (!found) return undefined;
  if (!looksFinished(found, args)) return { found, isFinished: false };
  try {
    return { found, isFinished: !(await engine.wasSignalled(found)) };
  } catch (error) {
    const cause = (error as Error).message;
    await reportUnknown(
      `cannot tell why the container ${old.name} has exited: ${cause}`,
      component,
    );
    return undefined;
  }
}

/** The exit code alone cannot tell, because most servers also exit with 0 when they are stopped. */
export function looksFinished(
  found: InspectedContainer,
  { likeCompose, restart }: Partial<ContainerArgs>,
): boolean {
  if (likeCompose?.isRetriedJob) return hasCompleted(found);
  if (!likeCompose || likeCompose.requiresCheck || !hasCompleted(found)) return false;
  if (restart !== "no" && restart !== "on-failure") return false;
  const runMs = Date.parse(found.State.FinishedAt) - Date.parse(found.State.StartedAt);
  const exposesPorts = Object.keys(found.Config.ExposedPorts ?? {}).length > 0;
  return runMs < BRIEF_RUN_MS || (likeCompose.mayComplete && !exposesPorts);
}
