import * as pulumi from "@pulumi/pulumi";
import { pulumiProgram } from "../../internal/pulumi/commandLines.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { unframed } from "../../internal/shell/frame.ts";
import { quote } from "../../internal/util/quote.ts";
import { nameIn } from "../../internal/util/urn.ts";
import { variablesUnchanged } from "../access/lastRun.ts";
import type { Command } from "./command.ts";
import type { DriftAssessment } from "./drift.ts";
import { isReplaced } from "./planned.ts";
import type { Step } from "./step.ts";

/**
 * Returns the output of a script's `up`, without any text from the host's login shell. The output
 * becomes known only after the result of the script's drift probe has been logged (`reported`).
 */
export function outputOf(
  { host, isIdle }: Step,
  command: Command,
  reported: Promise<void>,
): pulumi.Output<string> {
  return pulumi.all([command.stdout, command.urn, reported]).apply(([stdout, urn]) => {
    const framed = unframed(stdout);
    if (framed !== undefined) return framed;
    // A script that runs only once, or whose host is gone, does not run again. So its output may be
    // missing, or may have been recorded without the markers.
    if (isIdle) return stdout ?? "";
    // A script that does run has no output only under Pulumi's mocks, in the unit tests of a
    // program.
    if (stdout === undefined) return "";
    throw refusal(scriptNotRunMessage(host.kind === "ssh" ? host.name : undefined, stdout, urn));
  });
}

/**
 * Returns a script's output. In the preview of an update, the unknown output is replaced with the
 * output recorded in the Pulumi state, provided that the variables in `determinedBy` are unchanged.
 * The command provider reports the output of every update as unknown, so without this prediction the
 * preview would show every resource that the output identifies as replaced.
 */
export function withPreviewValue(
  { args, lastRun, whereabouts }: Step,
  printed: pulumi.Output<string>,
  assessed: Promise<DriftAssessment>,
  command: Command,
): pulumi.Output<string> {
  const { determinedBy, variables = {} } = args;
  if (!determinedBy || !pulumi.runtime.isDryRun()) return printed;
  // If the script's object is gone, or ends with its VM, the recreated object gets a different id.
  const isLost = Promise.all([assessed, whereabouts]).then(
    ([{ answer }, place]) => answer?.kind === "lost" || place === "on replaced VM",
  );
  const predict = async (): Promise<string | undefined> => {
    const [last, output] = await Promise.all([lastRun, valueIfKnown(printed)]);
    if (output !== undefined || last?.output === undefined || (await isLost)) return undefined;
    if (await isReplaced(last, command)) return undefined;
    if (!(await variablesUnchanged(last, determinedBy, variables))) return undefined;
    return last.output;
  };
  return pulumi
    .all([command.urn, predict(), pulumi.isSecret(printed)])
    .apply(([, text, isSecret]) => {
      if (text === undefined) return printed;
      return isSecret ? pulumi.secret(text) : pulumi.output(text);
    });
}

/** Returns the error message for a command that succeeded without running its script. */
function scriptNotRunMessage(host: string | undefined, printed: string, urn: string): string {
  const name = nameIn(urn);
  const where = host ?? "the host";
  const excerpt = JSON.stringify(printed.slice(0, 100));
  return (
    `${name}: the command on ${where} succeeded without running its script; ` +
    `it printed ${excerpt}. ` +
    "A login shell that exits (~/.bashrc) or a forced command causes this: remove it, " +
    `then run the script again: ${pulumiProgram()} up --replace ${quote(urn)}`
  );
}
