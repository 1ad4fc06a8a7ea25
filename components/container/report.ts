import { forTerminal } from "../lib/util/controlCharacters.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import { maskParts } from "../lib/util/mask.ts";
import type { ContainerArgs } from "./args.ts";

/** The number of lines of a container's output that an error message shows. */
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
  readonly args: Partial<ContainerArgs>;
  /** The texts to mask in the output. */
  readonly secrets?: readonly string[];
  readonly exited: boolean;
}

/**
 * Returns the error message for a container that did not become ready: the last output of the
 * container and its health check, and a hint at the argument that probably fixes the failure.
 */
export function startReport(start: FailedStart): string {
  const { found, output, exited, secrets = [] } = start;
  const shown = (text: string): string => {
    const tail = lastLines(text, secrets);
    return tail === "" ? " none" : `\n${tail}`;
  };
  const probe = found.State.Health?.Log?.at(-1);
  // Suggest no likely cause when a Compose service fails to start, because the suggestions name
  // `Container` arguments that a Compose file does not have.
  const hint = start.args.likeCompose ? undefined : likelyCause(start);
  const code =
    found.State.Status === "running" ? "repeatedly" : `with code ${found.State.ExitCode}`;
  const lines = [
    exited ? `the container exited ${code} before it was ready` : "the container is not ready",
    `Output:${output === undefined ? " not available" : shown(output)}`,
  ];
  if (probe && probe.ExitCode !== 0)
    lines.push(`Health check (exit code ${probe.ExitCode}):${shown(probe.Output)}`);
  if (hint) lines.push(`Likely cause: ${hint}`);
  return lines.join("\n");
}

function likelyCause({
  found: { State },
  output = "",
  args,
  exited,
}: FailedStart): string | undefined {
  const probe = State.Health?.Log?.at(-1);
  const printed = `${output}\n${probe?.Output ?? ""}`;
  const hasHealthcheck = args.healthcheck !== undefined || args.imageHealthcheck;
  const keepsCapabilities =
    Array.isArray(args.dropCapabilities) && args.dropCapabilities.length === 0;
  if (State.OOMKilled) return "the container ran out of memory. Raise `memory`.";
  if (/\b(pid|process) 1\b/i.test(output) && args.init !== false)
    return "the image must be process 1. Set `init: false`.";
  if (/no.new.privileges/i.test(printed))
    return "the container may not gain privileges. Set `securityOpts: []`.";
  if (/not permitted|permission denied/i.test(printed) && !keepsCapabilities) {
    return (
      "the container lacks kernel capabilities. " +
      "List them in `capabilities`, or set `dropCapabilities: []`."
    );
  }
  if (exited) {
    const ended = State.ExitCode === 0 && State.Status !== "running";
    return ended
      ? "the container's command exits. " +
          "Set `job: true`, or `stayUpSec: 0` if it need not stay up."
      : undefined;
  }
  if (
    /executable file not found|sh: no such file/.test(probe?.Output ?? "") &&
    !args.imageHealthcheck
  ) {
    return (
      "the image lacks the probe's program. " +
      'Without a shell, use `healthcheck: { tests: ["CMD", …] }`.'
    );
  }
  if (probe) return undefined;
  return hasHealthcheck
    ? "no health probe has finished yet. Raise `healthTimeoutSec`."
    : "`healthTimeoutSec` is shorter than `stayUpSec`.";
}
