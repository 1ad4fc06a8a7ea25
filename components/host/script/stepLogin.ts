import { isDeepStrictEqual } from "node:util";
import type * as pulumi from "@pulumi/pulumi";
import { isPlain } from "../../internal/pulumi/checked.ts";
import { waitsForOthers } from "../../internal/pulumi/independent.ts";
import { probesOn } from "../../internal/pulumi/probing.ts";
import { connection, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { sessionOf } from "../access/commandLogin.ts";
import { refuseRejectedLogin } from "../access/firstLogin.ts";
import { scriptLoginOf } from "../access/hostSessions.ts";
import { planLogins } from "../access/plannedLogins.ts";
import { providerEnvironment } from "../engine/engineShell.ts";
import { recordedLoginOf } from "../machines/recordedLogin.ts";
import type { Change } from "./change.ts";
import type { Command } from "./command.ts";
import { type DriftAssessment, isDrift } from "./drift.ts";
import type { Step } from "./step.ts";

// The command provider logs in for each run of a script. These checks come before that login.

/**
 * Begins the login that a script's probe or check will need, so that the login's dozen round trips
 * pass while the program reads its state.
 */
export function logInEarly({ host, isProbed }: Step, opts: pulumi.CustomResourceOptions): void {
  if (host.kind === "local" || !isProbed || !connection() || !probesOn()) return;
  if (host.resource || !isPlain(host.connection.host) || waitsForOthers(opts)) return;
  // The script itself reports a malformed login.
  scriptLoginOf(host)
    .then((login) => sessionOf(login)?.failure())
    .catch(() => undefined);
}

/** Throws if a script is about to run, and its login is rejected. An idle script needs no login. */
export async function checkLoginOfStep(
  step: Step,
  assessment: DriftAssessment,
  opts: pulumi.CustomResourceOptions,
): Promise<void> {
  const { host, args } = step;
  if (host.kind === "local" || !connection() || !(await willRun(step, assessment))) return;
  const hasOwnInputs = !opts.parent && !isPlain(args.variables);
  await refuseRejectedLogin({
    host,
    name: host.name,
    login: await scriptLoginOf(host, await providerEnvironment(opts.parent, opts.provider)),
    runsScripts: true,
    waitsForOthers: waitsForOthers(opts) || hasOwnInputs,
  });
}

async function willRun(
  { host, isIdle, lastRun }: Step,
  { isChanged, answer }: DriftAssessment,
): Promise<boolean> {
  const last = await lastRun;
  if (!last) return true;
  if (isIdle || host.kind === "local") return false;
  if (isChanged || isDrift(answer)) return true;
  const declared = await scriptLoginOf(host);
  const recorded = recordedLoginOf(last, declared?.slowness);
  return !isDeepStrictEqual(declared, recorded);
}

/** Counts the logins of the operation that a preview has planned for a script. */
export async function planLoginsOfStep(
  { host, whereabouts }: Step,
  operation: Change["operation"],
  command: Command,
): Promise<void> {
  if (host.kind === "local") return;
  const runsDown = operation === "replace" && (await whereabouts) === "here";
  await planLogins(host, String(await valueIfKnown(command.urn)), runsDown ? 2 : 1);
}
