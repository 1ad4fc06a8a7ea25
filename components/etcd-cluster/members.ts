import * as pulumi from "@pulumi/pulumi";
import type { Certificates } from "./certificates.ts";
import { EtcdMember } from "./EtcdMember.ts";
import { timingFlags } from "./flags.ts";
import { hasHadQuorum } from "./recordedRoster.ts";
import type { Membership } from "./roster.ts";
import { initialCluster, type MemberIdentity } from "./settings.ts";
import type { Cluster } from "./validate.ts";

/** Installs and starts etcd on all hosts at once, because new members wait for each other. */
export function startMembers(
  cluster: Cluster,
  token: pulumi.Output<string>,
  certificates: Certificates | undefined,
  { roster, rosterDigest }: Membership,
): EtcdMember[] {
  const { name, identities, installation, supervisor, owner, options } = cluster;
  const sharedArgs = {
    installation,
    supervisor,
    owner,
    token,
    flags: flagsOf(cluster),
    initialCluster: cluster.livingIdentities.apply(initialCluster),
    peers: pulumi
      .all([identities, roster])
      .apply(([current, { former }]) => [...current, ...former]),
    exists: roster.exists,
    hasExisted: rosterDigest.apply(hasHadQuorum),
    recovery: roster.recovery,
  };
  return cluster.members.map(({ memberName, host }, index) => {
    const member = identities.apply((all) => all[index] as Required<MemberIdentity>);
    const issued = certificates?.memberOf(memberName);
    return new EtcdMember(
      `${name}-${memberName}`,
      { ...sharedArgs, host, memberName, member, issued },
      options,
    );
  });
}

/** etcd's tuning guide requires the same timeouts on all members, so the slowest host decides. */
function flagsOf({ members, flags }: Cluster): pulumi.Output<Record<string, string>> {
  const slowness = pulumi.all(
    members.map(({ host }) => (host.kind === "ssh" && host.slowness) || 1),
  );
  return pulumi
    .all([flags, slowness])
    .apply(([given, factors]) => ({ ...timingFlags(Math.max(...factors)), ...given }));
}
