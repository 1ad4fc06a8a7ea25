import * as pulumi from "@pulumi/pulumi";
import {
  noteChange,
  probeRunState,
  probesOn,
  reportDrift,
  reportUnknown,
} from "../../internal/pulumi/probing.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { forgetFailedLogins } from "../../internal/ssh/sessions.ts";
import { hasText, type ScriptRun, textToProbe } from "../../internal/state/scriptRun.ts";
import type { SshHost } from "../machines/host.ts";
import { recordedLoginOf } from "../machines/recordedLogin.ts";
import { maskProbeSecrets, secretsOf } from "./masking.ts";
import { type DriftProbeAnswer, type ProbeTarget, runDriftProbe } from "./probe.ts";
import type { Step } from "./step.ts";

// A drift probe runs a script with the text, variables and SSH login that are recorded in the
// Pulumi state. A probe therefore waits for no other resource, and all probes of a host start
// together when the Pulumi program starts.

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

export const isDrift = (answer: DriftProbeAnswer | undefined): boolean =>
  answer?.kind === "drifted" || answer?.kind === "lost";

/**
 * Decides whether a script must run again because its object on the host has drifted, although
 * nothing in the Pulumi program has changed.
 */
export async function assessDrift(step: Step): Promise<DriftAssessment> {
  const { args, host, variables, stdin, isProbed, hasExisted } = step;
  const last = await step.lastRun;
  if (!last) return { isChanged: true, repairs: Number(await hasExisted) };
  const recordedText = isProbed && probesOn() ? textToProbe(last) : undefined;
  const probe =
    recordedText === undefined
      ? undefined
      : beginProbe(await probeTargetOf(step, last), recordedText);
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
      const secrets = await secretsOf(last, variables, args.secretOutput === true);
      answer = { ...answer, reason: maskProbeSecrets(answer.reason, secrets) };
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

/** Returns the remote host that a script runs on, or reaches from the workstation. */
const subjectOf = ({ args, host }: Step): SshHost | undefined =>
  args.reaches ?? (host.kind === "ssh" ? host : undefined);

async function probeTargetOf(step: Step, last: ScriptRun): Promise<ProbeTarget> {
  const { host } = step;
  const subject = subjectOf(step);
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
  const { changes } = probeRunState();
  const first = runDriftProbe(place, script);
  return {
    withdraw: first.withdraw,
    latest: async (): Promise<DriftProbeAnswer> => {
      if (probeRunState().changes === changes) return first.answer;
      first.withdraw();
      return isDrift(await first.answer) ? first.answer : runDriftProbe(place, script).answer;
    },
  };
}

/**
 * Waits until a script's command resource is registered, by which time the script has run. Then
 * outdates the earlier answers of hosts, and logs the result of the script's drift probe.
 */
export async function reportWhenRegistered(
  step: Step,
  assessed: Promise<DriftAssessment>,
  command: pulumi.Resource,
): Promise<void> {
  const [{ answer, isChanged }] = await Promise.all([assessed, valueIfKnown(command.urn)]);
  const hasRun = !step.isIdle && (isChanged || isDrift(answer));
  if (hasRun && !pulumi.runtime.isDryRun()) {
    noteChange();
    forgetFailedLogins(await valueIfKnown(subjectOf(step)?.connection.host));
  }
  if (answer === undefined || answer.kind === "holds") return;
  if (isDrift(answer)) await reportDrift(answer.reason, command);
  else if (!isChanged) await reportUnknown(answer.reason, command, answer.topic);
}
