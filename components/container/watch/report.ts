import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { maskParts } from "../../internal/util/mask.ts";

export const SHOWN_OUTPUT_LINES = 10;

/** Returns the last lines of a program's output, without control characters and `secrets`. */
export function lastLines(output: string, secrets: readonly string[]): string {
  const lines = forTerminal(output).trim().split("\n").slice(-SHOWN_OUTPUT_LINES);
  return maskParts(lines.join("\n"), secrets);
}

export interface FailedStart {
  readonly found: Pick<InspectedContainer, "State">;
  /** The container's log output, or undefined if the logs cannot be read. */
  readonly output: string | undefined;
  /** The texts to mask in the output. */
  readonly secrets?: readonly string[];
  readonly exited: boolean;
  readonly hasBeenReady?: boolean;
  /** The time limit, if the wait has ended because of that limit. */
  readonly expiredLimitSec?: number;
}

export interface Advice {
  /** The error for a container that lacks a required health check. */
  readonly missingCheck: string;
  likelyCause(start: FailedStart): string | undefined;
}

/**
 * Returns the error message for a container that did not become ready: the last output of the
 * container and its health check, and the likely cause.
 */
export function startReport(start: FailedStart, advice: Advice | undefined): string {
  const { found, output, exited, secrets = [] } = start;
  const shown = (text: string): string => {
    const tail = lastLines(text, secrets);
    return tail === "" ? " none" : `\n${tail}`;
  };
  const probe = found.State.Health?.Log?.at(-1);
  const hint = advice?.likelyCause(start);
  const when = start.hasBeenReady ? "after it had been ready" : "before it was ready";
  const code =
    found.State.Status === "running" ? "repeatedly" : `with code ${found.State.ExitCode}`;
  const lines = [
    exited ? `the container exited ${code} ${when}` : "the container is not ready",
    `Output:${output === undefined ? " not available" : shown(output)}`,
  ];
  if (probe && probe.ExitCode !== 0)
    lines.push(`Health check (exit code ${probe.ExitCode}):${shown(probe.Output)}`);
  if (hint) lines.push(`Likely cause: ${hint}`);
  return lines.join("\n");
}
