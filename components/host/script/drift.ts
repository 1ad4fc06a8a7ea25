import * as pulumi from "@pulumi/pulumi";
import {
  probeRunState,
  probesOn,
  reportDrift,
  reportUnknown,
} from "../../internal/pulumi/probing.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { withoutComments } from "../../internal/shell/scriptText.ts";
import { hasText, type ScriptRun, textToProbe } from "../../internal/state/scriptRun.ts";
import type { Host, SshHost } from "../machines/host.ts";
import { recordedLoginOf } from "../machines/recordedLogin.ts";
import { maskProbeSecrets, type ProbeValues } from "./masking.ts";
import { type DriftProbeAnswer, type ProbeTarget, runDriftProbe } from "./probe.ts";

// A drift probe runs a script with the text, variables and SSH login that are recorded in the
// Pulumi state. A probe therefore waits for no other resource, and all probes of a host start
// together when the Pulumi program starts.

/**
 * Returns true if a script can detect drift: the script defines `holds` and calls `drifted` or
 * `lost`. In a script without these calls, a function named `holds` is not a drift probe.
 */
export function hasProbe(script: string): boolean {
  const code = withoutComments(script);
  return /^holds *\(\)/m.test(code) && /\b(drifted|lost) /.test(code);
}

export interface DriftAssessment {
  /**
   * True if the script's text or variables differ from the Pulumi state, so that the script runs
   * whether or not it has drifted.
   */
  readonly isChanged: boolean;
  /** The result of the script's drift probe; undefined if the probe was skipped. */
  readonly answer?: DriftProbeAnswer;
  /**
   * Number of repairs since the script's text or variables last changed. The number is part of the
   * script's update command, so incrementing it makes Pulumi run the script again.
   */
  readonly repairs: number;
}

interface Script {
  readonly host: Host;
  /** The remote host that the script's drift probe inspects; undefined for the workstation. */
  readonly subject: SshHost | undefined;
  readonly last: ScriptRun | undefined;
  readonly stdin: pulumi.Output<string>;
  readonly isProbed: boolean;
  /**
   * True if the object that the script creates has existed before. A run of the script then counts
   * as a repair even when no drift was detected.
   */
  readonly hasExisted: Promise<boolean>;
  /** Returns the secrets to mask in the message of the script's drift probe. */
  readonly secretsIn: (last: ScriptRun) => Promise<ProbeValues>;
}

export const isDrift = (answer: DriftProbeAnswer | undefined): boolean =>
  answer?.kind === "drifted" || answer?.kind === "lost";

/**
 * Decides whether a script must run again because its object on the host has drifted, although
 * nothing in the Pulumi program has changed.
 */
export async function assessDrift(script: Script): Promise<DriftAssessment> {
  const { host, subject, last, stdin, isProbed, hasExisted, secretsIn } = script;
  if (!last) return { isChanged: true, repairs: Number(await hasExisted) };
  const recordedText = isProbed && probesOn() ? textToProbe(last) : undefined;
  const probe =
    recordedText === undefined
      ? undefined
      : beginProbe(await probeTargetOf(host, subject, last), recordedText);
  try {
    // Also wait for the host's address. If Pulumi manages the host, the address becomes known only
    // once the host is ready.
    const [text, address] = await Promise.all([
      valueIfKnown(stdin),
      host.kind === "ssh" && valueIfKnown(host.connection.host),
    ]);
    const isChanged = !hasText(last, text);
    // The probe has dialled the recorded address, where a host that has moved does not answer.
    const hasMoved = typeof address === "string" && address !== last.connection?.host;
    const runsAnyway = hasMoved || (isChanged && !pulumi.runtime.isDryRun());
    let answer = runsAnyway ? undefined : await probe?.latest();
    if (answer && "reason" in answer) {
      answer = { ...answer, reason: maskProbeSecrets(answer.reason, await secretsIn(last)) };
    }
    const newRepairs = isDrift(answer) ? 1 : 0;
    return {
      isChanged,
      answer,
      repairs: isChanged ? Number(await hasExisted) : last.repairs + newRepairs,
    };
  } finally {
    probe?.withdraw();
  }
}

async function probeTargetOf(
  host: Host,
  subject: SshHost | undefined,
  last: ScriptRun,
): Promise<ProbeTarget> {
  const slowness = (await valueIfKnown(subject?.slowness)) ?? 1;
  const place = { name: subject?.name, slowness };
  if (host.kind === "local") return place;
  return { ...place, login: recordedLoginOf(last, slowness), sudo: host.sudo };
}

/**
 * Starts a script's drift probe, and returns a function `latest` that gives the result. If other
 * scripts have run in the meantime, `latest` probes again, because one of those scripts may have
 * started a host that was off.
 */
function beginProbe(place: ProbeTarget, script: string) {
  const question = { place, script };
  const { changes } = probeRunState();
  const first = runDriftProbe(question);
  return {
    withdraw: first.withdraw,
    latest: async (): Promise<DriftProbeAnswer> => {
      if (probeRunState().changes === changes) return first.answer;
      first.withdraw();
      return isDrift(await first.answer) ? first.answer : runDriftProbe(question).answer;
    },
  };
}

export async function reportAssessment(
  { answer, isChanged }: DriftAssessment,
  command: pulumi.Resource,
): Promise<void> {
  if (answer === undefined || answer.kind === "holds") return;
  if (isDrift(answer)) await reportDrift(answer.reason, command);
  else if (!isChanged) await reportUnknown(answer.reason, command, answer.topic);
}
