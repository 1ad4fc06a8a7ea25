import { lastRunOf } from "../../host/access/lastRun.ts";
import { isGone } from "../../host/machines/host.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { EtcdCertificatesRecord, EtcdMemberRecord } from "../../internal/state/records/etcd.ts";
import type { Cluster } from "../args/validate.ts";
import { readCertificates } from "./certificateText.ts";

/**
 * Returns the variable KEEPS_CA of certificates.sh. A member trusts the CA of one rotation ahead,
 * so a second rotation would cut off the members that the first rotation has not reached.
 */
export async function mustKeepCa(cluster: Cluster, stepName: string): Promise<string> {
  const { component, name, members, validity } = cluster;
  const last = await lastRunOf(stepName, { kind: "local" }, component);
  const recorded = EtcdCertificatesRecord.read(last);
  if (!recorded) return "";
  // Another value would make the next update run certificates.sh again.
  if ((await valueIfKnown(validity.rotation)) === recorded.rotation) return recorded.keepsCa;

  const living = members.filter(({ host }) => !isGone(host)).map(({ memberName }) => memberName);
  const runs = EtcdMemberRecord.readAll(await recordedState()).filter(
    ({ token }) => token === recorded.token,
  );
  const { ca } = readCertificates(last?.output ?? "");
  const behind = membersWithout(ca, runs).filter((memberName) => living.includes(memberName));
  if (behind.length === 0) return "";
  await logWarning(
    `etcd cluster ${name}: the last rotation of the certificates has not reached ${behind.join(", ")}, ` +
      "so this update finishes that rotation, and keeps its CA. For another CA, change rotation again afterwards",
    component,
  );
  return "yes";
}

/** Returns the names of the members whose last recorded run trusts other CAs than `trusted`. */
export const membersWithout = (
  trusted: string,
  runs: readonly Pick<EtcdMemberRecord, "memberName" | "ca">[],
): string[] =>
  runs.filter(({ ca }) => ca !== "" && ca !== trusted).map(({ memberName }) => memberName);
