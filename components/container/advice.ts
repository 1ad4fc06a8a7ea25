import type { ContainerArgs } from "./args.ts";
import type { Advice, FailedStart } from "./report.ts";

/** Explains a failed start in the terms of the arguments of `Container`. */
export const adviceOnArguments = (args: Partial<ContainerArgs>): Advice => ({
  missingCheck: "the image has no health check: omit imageHealthcheck",
  likelyCause: (start) => likelyCause(start, args),
});

function likelyCause(
  { found: { State }, output = "", exited }: FailedStart,
  args: Partial<ContainerArgs>,
): string | undefined {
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
