import { isLab } from "../../internal/pulumi/commandLines.ts";
import type { ContainerArgs } from "../args/args.ts";
import type { Advice, FailedStart } from "./report.ts";

/** A likely cause of a failed start, and the argument of `Container` that would help. */
type Hint = readonly [cause: string, fix?: string];

/** Explains a failed start. A lab's user has no arguments to change, and so gets only the cause. */
export const adviceOnArguments = (args: Partial<ContainerArgs>): Advice => ({
  missingCheck: "the image has no health check: omit imageHealthcheck",
  likelyCause: (start) =>
    hintFor(start, args)
      ?.slice(0, isLab() ? 1 : undefined)
      .join(" "),
});

function hintFor(
  { found: { State }, output = "", exited }: FailedStart,
  args: Partial<ContainerArgs>,
): Hint | undefined {
  const probe = State.Health?.Log?.at(-1);
  const printed = `${output}\n${probe?.Output ?? ""}`;
  const hasHealthcheck = args.healthcheck !== undefined || args.imageHealthcheck;
  const keepsCapabilities =
    Array.isArray(args.dropCapabilities) && args.dropCapabilities.length === 0;
  if (State.OOMKilled) return ["the container ran out of memory.", "Raise `memory`."];
  if (/\b(pid|process) 1\b/i.test(output) && args.init !== false)
    return ["the image must be process 1.", "Set `init: false`."];
  if (/no.new.privileges/i.test(printed))
    return ["the container may not gain privileges.", "Set `securityOpts: []`."];
  if (/not permitted|permission denied/i.test(printed) && !keepsCapabilities) {
    return [
      "the container lacks kernel capabilities.",
      "List them in `capabilities`, or set `dropCapabilities: []`.",
    ];
  }
  if (exited) {
    const ended = State.ExitCode === 0 && State.Status !== "running";
    return ended
      ? [
          "the container's command exits.",
          "Set `job: true`, or `stayUpSec: 0` if it need not stay up.",
        ]
      : undefined;
  }
  if (
    /executable file not found|sh: no such file/.test(probe?.Output ?? "") &&
    args.healthcheck !== undefined
  ) {
    return [
      "the image lacks the probe's program.",
      'Without a shell, use `healthcheck: { tests: ["CMD", …] }`.',
    ];
  }
  if (probe && !hasHealthcheck && args.imageHealthcheck === undefined) {
    return [
      "the image's own health check fails.",
      "If that check does not suit this container, pass a `healthcheck`, or set `imageHealthcheck: false`.",
    ];
  }
  if (probe) return undefined;
  return hasHealthcheck || State.Health
    ? ["no health probe has finished yet.", "Raise `healthTimeoutSec`."]
    : ["`healthTimeoutSec` is shorter than `stayUpSec`."];
}
