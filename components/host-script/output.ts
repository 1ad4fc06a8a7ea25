import * as pulumi from "@pulumi/pulumi";
import { quote } from "../lib/util/quote.ts";
import type { Command } from "./command.ts";
import type { DriftAssessment } from "./drift.ts";
import { unframed } from "./frame.ts";
import { predictedOutput } from "./lastRun.ts";
import type { Step } from "./step.ts";

/**
 * What `up` has printed, without the output of the host's login shell. It is known only after
 * `reported`.
 */
export function outputOf(
  { host, isIdle }: Step,
  command: Command,
  reported: Promise<void>,
): pulumi.Output<string> {
  return pulumi.all([command.stdout, command.urn, reported]).apply(([stdout, urn]) => {
    const framed = unframed(stdout);
    if (framed !== undefined) return framed;
    if (isIdle) return stdout ?? ""; // output recorded by an older version, or none: it does not run again
    if (stdout === undefined) return ""; // only with Pulumi's mocks, in the unit tests of a program
    throw new pulumi.RunError(
      unrunProblem(host.kind === "ssh" ? host.name : undefined, stdout, urn),
    );
  });
}

/**
 * In a preview, the recorded output stands in for the unknown output of an update, as far as
 * `determinedBy` allows.
 */
export function withPreviewValue(
  { args, lastRun }: Step,
  printed: pulumi.Output<string>,
  assessed: Promise<DriftAssessment>,
  command: Command,
): pulumi.Output<string> {
  const { determinedBy, variables = {} } = args;
  if (!determinedBy || !pulumi.runtime.isDryRun()) return printed;
  const isLost = assessed.then(({ answer }) => answer?.kind === "lost");
  return predictedOutput(printed, { command, lastRun, variables, determinedBy, isLost });
}

/** Why a script has no output, although its command succeeded. */
function unrunProblem(host: string | undefined, printed: string, urn: string): string {
  const [name, where] = [urn.split("::").at(-1), host ?? "the host"];
  const said = JSON.stringify(printed.slice(0, 100));
  return (
    `${name}: the command on ${where} succeeded without running its script; it printed ${said}. ` +
    "A login shell that exits (~/.bashrc) or a forced command causes this: remove it, " +
    `then run the script again: npx pulumi up --replace ${quote(urn)}`
  );
}
