import * as pulumi from "@pulumi/pulumi";
import { serialOf, vmHolderOf } from "../host-access/vm.ts";
import { type Host, HostScript } from "../host-script/HostScript.ts";
import { gated } from "../lib/pulumi/gated.ts";
import { unknown } from "../lib/pulumi/sdk.ts";
import { vmOf } from "../machines/host.ts";
import { guardLastCopy } from "./lastCopy.ts";
import { digestOfRoster, type RecordedRoster, recordedRoster } from "./recordedRoster.ts";
import {
  asHostId,
  nextRoster,
  type Roster,
  type RosterMember,
  type RosterSettings,
  readRoster,
  recoveryWarning,
  rosterText,
} from "./rosterRules.ts";
import type { Cluster } from "./validate.ts";

export const RECORD = new URL("record.sh", import.meta.url);

export interface Membership {
  readonly roster: pulumi.Output<Roster>;
  readonly rosterDigest: pulumi.Output<string>;
}

/**
 * Records the cluster's roster (its members, and whether to bootstrap, join or recover) in the
 * Pulumi state. The outputs resolve only after the roster is recorded, so no member acts on an
 * unrecorded decision.
 */
export function recordMembers(cluster: Cluster, token: pulumi.Output<string>): Membership {
  const { component, name, continueFrom, options } = cluster;
  const settings = pulumi.output({ members: membersWithHosts(cluster), token, continueFrom });
  const text = gated(settings, guardLastCopy(cluster, settings, token)).apply(async (declared) => {
    const last = await recordedRoster(declared.token, cluster.members);
    if (last && isCurrent(last, declared)) return rosterText(last);
    const next = nextRoster(last, declared, new Date());
    const warning = recoveryWarning(last, next);
    if (warning) await pulumi.log.warn(`etcd cluster ${name}: ${warning}`, component);
    // A request to recover the cluster from one member (`continueFrom`) is recorded with the time
    // of the update. A preview cannot know that time, so its result is unknown.
    return continueFrom && pulumi.runtime.isDryRun() ? (unknown as string) : rosterText(next);
  });
  const expected =
    "exists (yes|no|lost)|(token|asked) [^ ]+|alone [^ ]+ [^ ]+|(member|former)( [^ ]+){5}";
  const variables = { TEXT: text };
  const { stdout } = new HostScript(
    `${name}-roster`,
    { script: RECORD, variables, expected },
    options,
  );
  return { roster: stdout.apply(readRoster), rosterDigest: stdout.apply(digestOfRoster) };
}

function membersWithHosts({ members, identities }: Cluster): pulumi.Output<RosterMember[]> {
  const hostIds = pulumi.all(members.map(({ host }) => hostIdOf(host)));
  return pulumi.all([identities, hostIds]).apply(([all, ids]) =>
    all.map((identity, index) => ({
      ...identity,
      hostId: ids[index] ?? "",
      made: vmOf(members[index]?.host) !== undefined,
    })),
  );
}

/**
 * Returns an id that changes when the host gets a different disk. The output resolves once the host
 * is reachable.
 */
function hostIdOf(host: Host): pulumi.Output<string> {
  if (host.kind === "local") return pulumi.output("local");
  const vm = vmHolderOf(host);
  return pulumi
    .all([host.connection.host, host.disk ?? (vm && serialOf(vm))])
    .apply(([address, id]) => asHostId(id ?? address));
}

const isCurrent = (last: RecordedRoster, settings: RosterSettings): boolean =>
  !last.isOfEarlierRelease && rosterText({ ...last, ...settings }) === rosterText(last);
