import * as pulumi from "@pulumi/pulumi";
import { probesOn, progress, reportDrift, reportUnknown } from "../lib/pulumi/probing.ts";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import type { Host, SshHost } from "./host.ts";
import type { LastRun } from "./lastRun.ts";
import { masked } from "./masking.ts";
import { ask, type DriftProbeAnswer, PROBE_MARK, type ProbeTarget } from "./probe.ts";
import { assignments } from "./scriptText.ts";

// A probe runs the script with the text, variables and login recorded in the state. So it waits for
// no other resource, and all probes of a host begin together, when the program does.

/**
 * Whether a script can detect drift. A function `holds` that never reports any has another purpose.
 */
export const hasProbe = (script: string): boolean =>
  /^holds *\(\)/m.test(script) && /\b(drifted|lost) /.test(script);

export interface DriftAssessment {
  /**
   * Whether the script's text or variables differ from the recorded ones, so that it runs anyway.
   */
  readonly isChanged: boolean;
  /** Undefined if it was not asked. */
  readonly answer?: DriftProbeAnswer;
  /**
   * Number of repairs since its text or variables last changed. It is part of the update command:
   * one more makes an update.
   */
  readonly repairs: number;
}

interface Script {
  readonly host: Host;
  /** The other host that its probe is about, if any. */
  readonly subject: SshHost | undefined;
  readonly last: LastRun | undefined;
  readonly stdin: pulumi.Output<string>;
  readonly isProbed: boolean;
  /** Whether a run for another reason than drift counts as a repair, too. */
  readonly hasExisted: Promise<boolean>;
  /** What the reason of an answer must not show. */
  readonly secretsIn: (last: LastRun) => Promise<readonly string[]>;
}

export const isDrift = (answer: DriftProbeAnswer | undefined): boolean =>
  answer?.kind === "drifted" || answer?.kind === "lost";

/** Decides whether a script must run again although nothing in the program has changed. */
export async function assess(script: Script): Promise<DriftAssessment> {
  const { host, subject, last, stdin, isProbed, hasExisted, secretsIn } = script;
  if (!last) return { isChanged: true, repairs: Number(await hasExisted) };
  const asks = isProbed && probesOn() && last.stdin?.includes(PROBE_MARK);
  const probe = asks ? beginProbe(await placeOf(host, subject, last), last) : undefined;
  try {
    // The address of a host that Pulumi manages is known once the host is ready.
    const [text] = await Promise.all([
      valueIfKnown(stdin),
      host.kind === "ssh" && valueIfKnown(host.connection.host),
    ]);
    const isChanged = text !== last.stdin;
    const said = isChanged && !pulumi.runtime.isDryRun() ? undefined : await probe?.latest();
    const answer =
      said && "reason" in said
        ? { ...said, reason: masked(said.reason, await secretsIn(last)) }
        : said;
    const earlier = Number(/ update (\d+)$/.exec(last.update ?? "")?.[1] ?? 0);
    return {
      isChanged,
      answer,
      repairs: isChanged ? Number(await hasExisted) : earlier + (isDrift(answer) ? 1 : 0),
    };
  } finally {
    probe?.withdraw();
  }
}

const placeOf = async (
  host: Host,
  subject: SshHost | undefined,
  { connection }: LastRun,
): Promise<ProbeTarget> => ({
  name: subject?.name,
  slowness: (await valueIfKnown(subject?.slowness)) ?? 1,
  ...(host.kind === "ssh" && { login: connection, sudo: host.sudo }),
});

/**
 * Asks now, and once more at the script's turn if others have run since: a host that was off may be
 * on by then.
 */
function beginProbe(place: ProbeTarget, { stdin, stdout = "" }: LastRun) {
  const question = { place, script: `${assignments({ PULUMI_COMMAND_STDOUT: stdout })}\n${stdin}` };
  const { changes } = progress();
  const first = ask(question);
  return {
    withdraw: first.withdraw,
    latest: async (): Promise<DriftProbeAnswer> => {
      if (progress().changes === changes) return first.answer;
      first.withdraw();
      return isDrift(await first.answer) ? first.answer : ask(question).answer;
    },
  };
}

export async function reportAssessment(
  { answer, isChanged }: DriftAssessment,
  command: pulumi.Resource,
): Promise<void> {
  if (answer === undefined || answer.kind === "holds") return;
  if (isDrift(answer)) await reportDrift(answer.reason, command);
  else if (!isChanged) await reportUnknown(answer.reason, command);
}
