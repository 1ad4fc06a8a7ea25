import * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import { lastRunOf, variablesUnchanged } from "../../host/access/lastRun.ts";
import { isGone } from "../../host/machines/host.ts";
import { gated } from "../../internal/pulumi/gated.ts";
import { waitsForOthers } from "../../internal/pulumi/independent.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { awaitDependencies, refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { readFacts, shellScript } from "../../internal/shell/facts.ts";
import { EtcdMemberRecord } from "../../internal/state/records/etcd.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { EtcdClusterMember } from "../args/args.ts";
import type { Cluster } from "../args/validate.ts";
import { keptToken } from "./token.ts";

const MEMBER = new URL("../scripts/member.sh", import.meta.url);

/**
 * Fails the run if a member gets a port that is taken on the member's host. The roster and all
 * members wait for the verdict, because a member's own step would refuse only after other members
 * have restarted.
 */
export function withFreePorts(cluster: Cluster): Cluster {
  return { ...cluster, identities: gated(cluster.identities, refuseTakenPorts(cluster)) };
}

async function refuseTakenPorts(cluster: Cluster): Promise<void> {
  const living = cluster.members.filter(({ host }) => !isGone(host));
  const conflicts = await Promise.all(living.map((member) => conflictOf(cluster, member)));
  const lines = conflicts.filter((conflict) => conflict !== undefined);
  if (lines.length > 0) throw refusal(forTerminal(lines.join("\n")));
}

/** Asks only the host of a member that is new, or whose address or ports change. */
async function conflictOf(
  cluster: Cluster,
  member: EtcdClusterMember,
): Promise<string | undefined> {
  const { component, name, options } = cluster;
  const { memberName, host } = member;
  const identity = (await valueIfKnown(cluster.identities))?.[cluster.members.indexOf(member)];
  const owner = await valueIfKnown(cluster.owner);
  if (!identity || owner === undefined) return undefined;
  const sockets = {
    ADDRESS: identity.address,
    CLIENT_PORT: String(identity.clientPort),
    PEER_PORT: String(identity.peerPort),
    METRICS_PORT: String(identity.metricsPort ?? ""),
  };
  const last = await lastRunOf(`${name}-${memberName}`, host);
  if (last && (await variablesUnchanged(last, Object.keys(sockets), sockets))) return undefined;

  // A dependency may start the host or free a port.
  await awaitDependencies(component, options);
  const token = EtcdMemberRecord.read(last)?.token ?? (await keptToken(cluster)) ?? "";
  const variables = { ...sockets, NAME: memberName, TOKEN: token, OWNER: owner, LOOK_SEC: "20" };
  const call = "as_root; look owner claim listeners";
  const printed = await askHost(host, shellScript([{ script: MEMBER, variables, call }]));
  if (printed === undefined) return undefined;

  // The member's step repeats these checks before it stops the member.
  const facts = readFacts(typeof printed === "string" ? printed : "");
  const doubt = printed instanceof Error ? printed.message : facts.get("unseen.listeners");
  if (last && doubt) {
    const warning = `etcd member ${memberName}: cannot tell whether the new ports are free: ${doubt}`;
    await logWarning(forTerminal(warning), component);
  }
  const ofMember = facts.get("check.owner") || facts.get("check.claim");
  const ofProcess = facts.get("check.listeners");
  if (ofMember || !ofProcess) return ofMember || undefined;
  const mayBeFreedFirst = !last && pulumi.runtime.isDryRun() && waitsForOthers(options);
  if (!mayBeFreedFirst) return ofProcess;
  await logWarning(forTerminal(ofProcess), component);
  return undefined;
}
