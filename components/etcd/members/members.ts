import * as pulumi from "@pulumi/pulumi";
import type { EtcdClusterMember } from "../args/args.ts";
import { LIMITING_VERSIONS } from "../args/clients.ts";
import { compactionFlags } from "../args/compaction.ts";
import { slownessOf, timingFlags } from "../args/flags.ts";
import { type ConfiguredMember, initialCluster } from "../args/settings.ts";
import type { Cluster } from "../args/validate.ts";
import type { Certificates } from "../certificates/certificates.ts";
import { needsAuthentication } from "../clients/access.ts";
import type { ClientPlan } from "../clients/plan.ts";
import { EtcdMember } from "../EtcdMember.ts";
import { hasHadQuorum } from "./recordedRoster.ts";
import type { Membership } from "./roster.ts";

/** Installs and starts etcd on all hosts at once, because new members wait for each other. */
export function startMembers(
  cluster: Cluster,
  token: pulumi.Output<string>,
  certificates: Certificates | undefined,
  { roster, rosterDigest, chosen, compaction, mayRecover }: Membership,
  clientPlan: Promise<ClientPlan>,
): EtcdMember[] {
  const { name, identities, installation, supervisor, owner, options } = cluster;
  const sharedArgs = {
    installation: {
      ...installation,
      SOURCE: clientPlan.then(({ source }) => source),
      LEAST_VERSIONS: clientPlan.then(({ access }) =>
        needsAuthentication(access) ? LIMITING_VERSIONS.join(" ") : "",
      ),
    },
    supervisor,
    owner,
    token,
    flags: pulumi
      .all([compaction, flagsOf(cluster)])
      .apply(([retention, others]) => ({ ...compactionFlags(retention), ...others })),
    initialCluster: cluster.livingIdentities.apply(initialCluster),
    peers: pulumi
      .all([identities, roster])
      .apply(([current, { former }]) => [...current, ...former]),
    exists: roster.exists,
    hasExisted: rosterDigest.apply(hasHadQuorum),
    recovery: roster.recovery,
    chosen,
    slowness: slownessVariable(cluster),
    foresee: async () => ({
      renewsCertificates: (await certificates?.areRenewed()) ?? false,
      mayRecover: await mayRecover(),
    }),
  };
  const declare = (declared: EtcdClusterMember, chosenFirst?: EtcdMember): EtcdMember => {
    const { memberName, host } = declared;
    const index = cluster.members.indexOf(declared);
    const member = identities.apply((all) => all[index] as ConfiguredMember);
    const issued = certificates?.memberOf(memberName);
    const startsAfter = chosenFirst && chosen.apply((each) => (each ? [chosenFirst] : []));
    return new EtcdMember(
      `${name}-${memberName}`,
      { ...sharedArgs, host, memberName, member, issued, startsAfter },
      options,
    );
  };
  // The other members can follow the member in `continueFrom` only once that member has settled
  // which cluster goes on.
  const named = cluster.members.find(({ memberName }) => memberName === cluster.continueFrom);
  const first = named && declare(named);
  return cluster.members.map((each) => (first && each === named ? first : declare(each, first)));
}

/** Returns the scripts' variable SLOWNESS. A secret variable would be masked in drift messages. */
export const slownessVariable = (cluster: Cluster): pulumi.Output<string> =>
  pulumi.unsecret(flagsOf(cluster).apply((flags) => String(slownessOf(flags))));

/** etcd's tuning guide requires the same timeouts on all members, so the slowest host decides. */
function flagsOf({ members, flags }: Cluster): pulumi.Output<Record<string, string>> {
  const slowness = pulumi.all(
    members.map(({ host }) => (host.kind === "ssh" && host.slowness) || 1),
  );
  return pulumi
    .all([flags, slowness])
    .apply(([given, factors]) => ({ ...timingFlags(Math.max(...factors)), ...given }));
}
