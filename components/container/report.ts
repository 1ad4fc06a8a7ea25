import type { InspectedContainer } from "../lib/util/inspected.ts";
import type { ContainerArgs } from "./args.ts";

/** Number of lines of a container's output in a message. */
export const LINES = 10;

/** The last lines of an output, without control characters. */
export const lastLines = (output: string): string =>
  output
    .replace(/(?![\n\t])\p{Cc}/gu, "")
    .trim()
    .split("\n")
    .slice(-LINES)
    .join("\n");

export interface FailedStart {
  readonly found: Pick<InspectedContainer, "State">;
  /** Undefined if it cannot be read. */
  readonly output: string | undefined;
  readonly args: Partial<ContainerArgs>;
  readonly exited: boolean;
}

/** What a container and its health check last printed, and the argument that probably helps. */
export function startReport(start: FailedStart): string {
  const { found, output, exited } = start;
  const probe = found.State.Health?.Log?.at(-1);
  // The hints name arguments that a Compose file does not have.
  const hint = start.args.likeCompose ? undefined : likelyCause(start);
  const code =
    found.State.Status === "running" ? "repeatedly" : `with code ${found.State.ExitCode}`;
  return [
    exited ? `the container exited ${code} before it was ready` : "the container is not ready",
    `Output:${output === undefined ? " not available" : shown(output)}`,
    ...(probe && probe.ExitCode !== 0
      ? [`Health check (exit code ${probe.ExitCode}):${shown(probe.Output)}`]
      : []),
    ...(hint ? [`Likely cause: ${hint}`] : []),
  ].join("\n");
}

const shown = (output: string): string =>
  lastLines(output) === "" ? " none" : `\n${lastLines(output)}`;

function likelyCause({
  found: { State },
  output = "",
  args,
  exited,
}: FailedStart): string | undefined {
  const probe = State.Health?.Log?.at(-1);
  const printed = `${output}\n${probe?.Output ?? ""}`;
  const ownCheck = args.healthcheck !== undefined || args.imageHealthcheck;
  const keepsAll = Array.isArray(args.dropCapabilities) && args.dropCapabilities.length === 0;
  if (State.OOMKilled) return "it ran out of memory. Raise `memory`.";
  if (/\b(pid|process) 1\b/i.test(output) && args.init !== false)
    return "the image must be process 1. Set `init: false`.";
  if (/no.new.privileges/i.test(printed))
    return "it may not gain privileges. Set `securityOpts: []`.";
  if (/not permitted|permission denied/i.test(printed) && !keepsAll) {
    return "it lacks kernel capabilities. List them in `capabilities`, or set `dropCapabilities: []`.";
  }
  if (exited) {
    const ended = State.ExitCode === 0 && State.Status !== "running";
    return ended
      ? "its command exits. Set `job: true`, or `stayUpSec: 0` if it need not stay up."
      : undefined;
  }
  if (
    /executable file not found|sh: no such file/.test(probe?.Output ?? "") &&
    !args.imageHealthcheck
  ) {
    return 'the image lacks the probe\'s program. Without a shell, use `healthcheck: { tests: ["CMD", …] }`.';
  }
  if (probe) return undefined;
  return ownCheck
    ? "no probe has ended yet. Raise `healthTimeoutSec`."
    : "`healthTimeoutSec` is shorter than `stayUpSec`.";
}
