import * as pulumi from "@pulumi/pulumi";
import { serialOf, vmHolderOf } from "../../host/access/vm.ts";
import { type Host, HostScript } from "../../host/HostScript.ts";
import { vmOf } from "../../host/machines/host.ts";
import { upCommand } from "../../internal/pulumi/commandLines.ts";
import { gated } from "../../internal/pulumi/gated.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { refusal, unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { EtcdRosterRecord } from "../../internal/state/records/etcd.ts";
import type { Cluster } from "../args/validate.ts";
import { describeLeavers } from "./changes.ts";
import { declareCopies } from "./copies.ts";
import { planHistory } from "./history.ts";
import { digestOfRoster, type RecordedRoster, recordedRoster } from "./recordedRoster.ts";
import {
  asHostId,
  chosenMember,
  nextRoster,
  type Roster,
  type RosterMember,
  type RosterSettings,
  readRoster,
  recoveryWarning,
  rosterText,
} from "./rosterRules.ts";

export const RECORD = new URL("../scripts/record.sh", import.meta.url);

export interface Membership {
  readonly roster: pulumi.Output<Roster>;
  readonly rosterDigest: pulumi.Output<string>;
  /** The name of the member whose data goes on by the user's choice, or empty. */
  readonly chosen: pulumi.Output<string>;
  readonly compaction: pulumi.Output<string>;
  /** Tells a preview, which does not know a changed roster, whether a recovery may follow. */
  readonly mayRecover: () => Promise<boolean>;
}

/**
 * Records the cluster's roster (its members, and whether to bootstrap, join or recover) in the
 * Pulumi state. The outputs resolve only after the roster is recorded, so no member acts on an
 * unrecorded decision.
 */
export function recordMembers(cluster: Cluster, token: pulumi.Output<string>): Membership {
  const { name, continueFrom, options } = cluster;
  const settings = pulumi.output({ members: membersWithHosts(cluster), token, continueFrom });
  const decision = gated(settings, declareCopies(cluster, token)).apply((declared) =>
    decide(cluster, declared),
  );
  // A request to recover the cluster from one member (`continueFrom`) is recorded with the time of
  // the update. A preview cannot know that time, so its result is unknown.
  const text = decision.apply(({ next, isNew }) =>
    isNew && continueFrom && pulumi.runtime.isDryRun() ? (unknown as string) : rosterText(next),
  );
  const expected =
    "exists (yes|no|lost)|(token|asked) [^ ]+|alone [^ ]+ [^ ]+|(member|former)( [^ ]+){5}";
  const history = planHistory(cluster, token);
  const variables = EtcdRosterRecord.write({ text, defaultCompaction: history.byDefault });
  const names = cluster.members.map(({ memberName }) => memberName);
  const { stdout } = new HostScript(
    `${name}-roster`,
    {
      script: RECORD,
      variables,
      expected,
      determinedBy: EtcdRosterRecord.variables("text"),
      describeChange: (change) => describeLeavers(change, names),
    },
    options,
  );
  const recorded = gated(stdout, announceRecovery(cluster, decision, stdout));
  const roster = recorded.apply(readRoster);
  return {
    roster,
    rosterDigest: recorded.apply(digestOfRoster),
    chosen: roster.apply(chosenMember),
    compaction: history.compaction,
    mayRecover: async () => (await valueIfKnown(decision))?.next.recovery !== "",
  };
}

interface Decision {
  readonly next: Roster;
  readonly isNew: boolean;
  /** Set if the cluster must be recovered from one member. */
  readonly warning?: string | undefined;
}

async function decide({ members }: Cluster, declared: RosterSettings): Promise<Decision> {
  const last = await recordedRoster(declared.token, members);
  if (last && isCurrent(last, declared)) return { next: last, isNew: false };
  const next = nextRoster(last, declared, new Date());
  return { next, isNew: true, warning: recoveryWarning(last, next) };
}

/** Throws if `--target` has left the roster out, because the members would wait for a lost quorum. */
async function announceRecovery(
  { component, name }: Cluster,
  decision: pulumi.Output<Decision>,
  stdout: pulumi.Output<string>,
): Promise<void> {
  const [decided, recorded] = await Promise.all([valueIfKnown(decision), valueIfKnown(stdout)]);
  if (decided?.isNew && decided.next.exists === "lost")
    await logWarning(`etcd cluster ${name}: all etcd data is lost`, component);
  if (!decided?.warning) return;
  if (recorded !== undefined && recorded !== rosterText(decided.next)) {
    const fact =
      "a replaced VM has cost the cluster its quorum, and --target leaves out the recovery";
    throw refusal(`etcd cluster ${name}: ${fact}. Run: ${upCommand()}`, component);
  }
  await logWarning(`etcd cluster ${name}: ${decided.warning}`, component);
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
  !last.isUnproven && rosterText({ ...last, ...settings }) === rosterText(last);
