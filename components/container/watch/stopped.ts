import type { Engine } from "../../host/engine/engine.ts";
import { probesOn, reportUnknown } from "../../internal/pulumi/probing.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { causeOf } from "../../internal/util/userError.ts";
import type { ContainerArgs } from "../args/args.ts";
import {
  type ContainerContext,
  inspectRecordedContainer,
  reportUnchecked,
} from "../declare/context.ts";
import { judgeAtAGlance, type Life, resemblesServer, type Verdict } from "./life.ts";

const BRIEF_RUN_MS = 10_000;

/** The existing container, as it was before the provider's step could start it. */
export interface FormerRun {
  readonly found: InspectedContainer;
  readonly verdict: Verdict;
  /** True if the container surely has done its work, and must not be started again. */
  readonly isFinished: boolean;
}

/** Returns undefined for a job, and if the container is new, is gone or cannot be inspected. */
export async function formerRunOf(
  { engine, old, component, life }: ContainerContext,
  args: ContainerArgs,
): Promise<FormerRun | undefined> {
  if (!engine || !old || args.job || !probesOn()) return undefined;
  const found = await inspectRecordedContainer(engine, old.id).catch((error) =>
    reportUnchecked(error, component),
  );
  if (!found) return undefined;
  const verdict = judgeAtAGlance(life, found);
  if (verdict !== "completed") return { found, verdict, isFinished: false };
  try {
    const isStopped = await wasStopped(life, found, engine);
    return { found, verdict: judgeAtAGlance(life, found, isStopped), isFinished: !isStopped };
  } catch (error) {
    const reason = `cannot tell why the container ${old.name} has exited: ${causeOf(error)}`;
    await reportUnknown(reason, component);
    return undefined;
  }
}

/**
 * Most servers exit with code 0 when they are stopped, and the engine forgets its signals at a
 * reboot. So a task that resembles a server, and has run for long, counts as stopped.
 */
export async function wasStopped(
  life: Life,
  found: InspectedContainer,
  engine: Pick<Engine, "wasSignalled">,
): Promise<boolean> {
  const runMs = Date.parse(found.State.FinishedAt) - Date.parse(found.State.StartedAt);
  if (runMs >= BRIEF_RUN_MS && resemblesServer(life, found)) return true;
  return engine.wasSignalled(found);
}
