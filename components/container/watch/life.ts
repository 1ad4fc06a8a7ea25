import type { InspectedContainer } from "../../internal/util/inspected.ts";

/** What is expected of a container, and what an update does if the container falls short. */
export interface Life {
  /**
   * A `server` must keep running. A `job` must exit with code 0. A `task` may do either.
   */
  readonly kind: "server" | "task" | "job";
  /** An `optional` health check must pass if the container has such a check. */
  readonly healthcheck: "required" | "optional" | "ignored";
  /** True if no time limit applies until the engine has a first result of the health check. */
  readonly awaitsFirstResult?: boolean;
  /** True if an update runs a failed job again. */
  readonly rerunsFailedJob?: boolean;
  /** True if a failure of the container is only a warning. */
  readonly isOptional?: boolean;
  /** True if other containers start after this container. */
  readonly hasDependents?: boolean;
}

export type Verdict =
  | "serving"
  | "completed"
  /** A job that is still running. */
  | "working"
  /** The health check has no result yet. */
  | "starting"
  /** Runs, but has not stayed up for long enough. */
  | "unsteady"
  | "unhealthy"
  | "lacks check"
  /** Paused, not started yet, or about to be restarted by the engine. */
  | "halted"
  /** Has ended without completing, or is gone. */
  | "dead";

/** What one `docker inspect` does not show. */
interface Observation {
  /** False if the container has started or crashed too recently to be trusted. */
  readonly isSteady: boolean;
  /** True if the container did not exit by itself. */
  readonly wasStopped?: boolean;
}

/** Judges a container's state. The wait, the revival and the release share this verdict. */
export function judge(
  { kind, healthcheck }: Life,
  found: Pick<InspectedContainer, "State"> | undefined,
  { isSteady, wasStopped }: Observation,
): Verdict {
  if (!found) return "dead";
  const { Status, ExitCode, Health } = found.State;
  if (Status === "exited" && ExitCode === 0 && kind !== "server" && !wasStopped) return "completed";
  if (Status === "exited" || Status === "dead") return "dead";
  if (Status !== "running") return "halted";
  if (kind === "job") return isSteady ? "working" : "unsteady";
  if (!Health && healthcheck === "required") return "lacks check";
  if (!Health || healthcheck === "ignored") return isSteady ? "serving" : "unsteady";
  if (Health.Status === "healthy") return "serving";
  return Health.Status === "starting" ? "starting" : "unhealthy";
}

export const isFine = (verdict: Verdict): boolean =>
  verdict === "serving" || verdict === "completed";

export const isDown = (verdict: Verdict): boolean => verdict === "halted" || verdict === "dead";

const RECENT_CRASH_MS = 60_000;

/**
 * A crash-looping container is briefly "running", so count a recent restart as a failure. Otherwise
 * a preview and the following update could disagree.
 */
export const hasJustCrashed = ({ RestartCount, State }: InspectedContainer): boolean =>
  RestartCount > 0 && Date.now() - Date.parse(State.StartedAt) < RECENT_CRASH_MS;

/** `before` is the container as this update has found it, unless the update has started it. */
export const hasCrashedInUpdate = (
  found: InspectedContainer,
  before: InspectedContainer | undefined,
): boolean => (before ? found.RestartCount > before.RestartCount : hasJustCrashed(found));

/**
 * How long a container must stay up after a crash during the update. From then on, the engine too
 * forgets the crashes, and restarts the container without a delay.
 */
export const STEADY_SEC = 10;

/** True if a container has crashed during this update, and has not become steady again. */
export function isCrashing(
  found: InspectedContainer,
  before: InspectedContainer | undefined,
): boolean {
  const { Status, StartedAt } = found.State;
  const isSteady = Status === "running" && Date.now() - Date.parse(StartedAt) >= 1000 * STEADY_SEC;
  return hasCrashedInUpdate(found, before) && !isSteady;
}

/** Judges a container that has not been watched since its start. */
export const judgeAtAGlance = (
  life: Life,
  found: InspectedContainer | undefined,
  wasStopped = false,
): Verdict => judge(life, found, { isSteady: !found || !hasJustCrashed(found), wasStopped });

/** True for a task that may be a server which its file does not mark as a server. */
export const resemblesServer = (life: Life, { Config }: InspectedContainer): boolean =>
  life.kind === "task" &&
  (life.hasDependents === true || Object.keys(Config.ExposedPorts ?? {}).length > 0);
