import { lastRunOf, type Variables, variablesUnchanged } from "../../host/access/lastRun.ts";
import { isPlannedRun } from "../../internal/pulumi/cliCommand.ts";
import { upCommand } from "../../internal/pulumi/commandLines.ts";
import { logInfo, logWarning } from "../../internal/pulumi/log.ts";
import { reportDrift } from "../../internal/pulumi/probing.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { EtcdCertificatesRecord } from "../../internal/state/records/etcd.ts";
import type { Cluster } from "../args/validate.ts";
import { leavesIn, serialsNotValidYet } from "./certificateText.ts";
import { CLOCK_FIX, describeClockOffset, nowSec, rejectsNewCertificates } from "./clocks.ts";
import { dayOf, expiresSoon, expiryOf, issuedDays, renewalOf } from "./expiry.ts";
import { type HostClock, readHostClocks } from "./hostClocks.ts";

/** The variables of certificates.sh whose change renews the CA and every certificate. */
export const ROTATING = EtcdCertificatesRecord.variables("token", "rotation");

/**
 * Returns the variable DISCARDED of certificates.sh: the serial numbers of the certificates that are
 * due, have another lifetime than `givenDays`, or are not valid yet. Throws if a host's clock is so
 * far off that the host would reject new certificates.
 */
export async function discardedSerials(
  cluster: Cluster,
  stepName: string,
  settings: Variables,
  givenDays: number | undefined,
): Promise<string> {
  const { component, members } = cluster;
  const last = await lastRunOf(stepName, { kind: "local" }, component);
  const printed = last?.output ?? "";
  // Clearing the variable after a replacement would make the next update run certificates.sh again.
  const discardedBefore = EtcdCertificatesRecord.read(last)?.discarded ?? "";
  const isUnchanged = async (names: readonly string[]) =>
    last !== undefined && variablesUnchanged(last, names, settings);
  const leaves = leavesIn(printed);
  const hasOtherDays = leaves.some((leaf) => issuedDays(leaf) !== (givenDays ?? issuedDays(leaf)));
  const staysOtherwise = !hasOtherDays && (await isUnchanged(ROTATING));
  const isDue = staysOtherwise && leaves.length > 0 && renewalOf(leaves) <= new Date();

  // Each clock costs an SSH login, so the clocks are read only when they matter.
  const hasSameSettings = !hasOtherDays && (await isUnchanged(Object.keys(settings)));
  const seemsValid = serialsNotValidYet(printed, nowSec(), []).length === 0;
  if (hasSameSettings && seemsValid && !isDue) return discardedBefore;
  const clocks = await readHostClocks(members, component);
  const offsets = clocks.map(({ offsetSec }) => offsetSec);
  const notValidYet = serialsNotValidYet(printed, nowSec(), offsets);
  const renews = hasOtherDays || (isDue && (await mayRenew(cluster, printed, clocks)));
  if (hasSameSettings && notValidYet.length === 0 && !renews) return discardedBefore;

  const problem = clocksProblem(clocks, Number(await valueIfKnown(settings.DAYS)));
  if (problem) throw refusal(problem, component);
  if (notValidYet.length > 0) {
    const drift =
      "etcd's certificates are not valid yet, because a wrong clock issued them; up replaces them";
    await reportDrift(drift, component);
  }
  // Certificates that are renewed together cost only one restart of each member.
  const renewed = renews ? leaves.map(({ serialNumber }) => serialNumber) : [];
  return [...new Set([...notValidYet, ...renewed])].join(" ") || discardedBefore;
}

/** Tells whether this run renews the certificates that are due, and logs the answer. */
async function mayRenew(
  { name, component }: Cluster,
  printed: string,
  clocks: readonly HostClock[],
): Promise<boolean> {
  const leaves = leavesIn(printed);
  const expiry = `etcd cluster ${name}: the certificates are valid until ${dayOf(expiryOf(leaves))}`;
  // A plan cannot hold a new key, and the certificates may have become due since the plan was saved.
  if (await isPlannedRun()) {
    const fix = `run ${upCommand()} without --plan, --strict and PULUMI_EXPERIMENTAL`;
    await logWarning(`${expiry}, and a plan cannot renew them.\nFix: ${fix}`, component);
    return false;
  }
  // The member on a silent host would fail an update that has nothing to do with etcd.
  const silent = clocks.filter(({ isSilent }) => isSilent).map(({ hostName }) => hostName);
  if (silent.length > 0 && !expiresSoon(leaves, new Date())) {
    await logWarning(`${expiry}; their renewal waits for ${silent.join(", ")}`, component);
    return false;
  }
  await logInfo(`${expiry}, so up renews them, and keeps the CA`, component);
  return true;
}

/**
 * Returns an error message if a host's clock is so far off that the host would reject certificates
 * issued now by the workstation.
 */
export function clocksProblem(clocks: readonly HostClock[], validDays: number): string | undefined {
  const wrong: string[] = [];
  for (const { hostName, offsetSec } of clocks) {
    if (offsetSec === undefined || !rejectsNewCertificates(offsetSec, validDays)) continue;
    wrong.push(`the clock of ${hostName} is ${describeClockOffset(offsetSec)} this machine's`);
  }
  if (wrong.length === 0) return undefined;
  return `etcd would reject new certificates, so none was issued: ${wrong.join(", and ")}.\nFix: ${CLOCK_FIX}`;
}
