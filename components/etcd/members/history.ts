import * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import { isGone } from "../../host/machines/host.ts";
import { isRefreshOrDestroy } from "../../internal/pulumi/cliCommand.ts";
import { withoutDependencies } from "../../internal/pulumi/gated.ts";
import { probesOn } from "../../internal/pulumi/probing.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { shellScript } from "../../internal/shell/facts.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { EtcdMemberRecord } from "../../internal/state/records/etcd.ts";
import type { StoredResource } from "../../internal/state/resource.ts";
import {
  COMPACTION_OF_NEW_CLUSTER,
  compactionFlagIn,
  longerCompaction,
  NO_COMPACTION,
  unboundedHistoryProblem,
} from "../args/compaction.ts";
import { clientUrl } from "../args/settings.ts";
import type { Cluster } from "../args/validate.ts";
import { rosterStepOf } from "./recordedRoster.ts";

/** How long a cluster keeps the old revisions of its keys. */
export interface History {
  /** The compaction that the members get, in addition to the argument `flags`. */
  readonly compaction: string;
  /**
   * The compaction of a later update without the argument, which the roster's step records. This
   * default only grows, so that removing an argument or a flag drops no history.
   */
  readonly byDefault: string;
}

export function planHistory(
  cluster: Cluster,
  token: pulumi.Output<string>,
): pulumi.Output<History> {
  const history = pulumi
    .all([token, cluster.compaction, cluster.flags])
    .apply(async ([knownToken, given, flags]) => {
      const lastDefault = recordedDefault(await recordedState(), knownToken);
      const isUndecided = given === undefined && !compactionFlagIn(flags);
      if (isUndecided && lastDefault === NO_COMPACTION)
        await requireChoiceIfHalfFull(cluster, flags);
      return nextHistory(lastDefault, given, flags);
    });
  // A secret flag must not make the roster secret, nor make the roster depend on the flag's source.
  return pulumi.unsecret(withoutDependencies(history));
}

/** Throws once a cluster that never compacts, without the user's say, has used half of its quota. */
async function requireChoiceIfHalfFull(
  { name, component, members, identities }: Cluster,
  flags: Readonly<Record<string, string>>,
): Promise<void> {
  if (!probesOn()) return;
  const script = new URL("../scripts/health.sh", import.meta.url);
  const known = (await valueIfKnown(identities)) ?? [];
  const sizes = members.map(async ({ memberName, host }, index) => {
    const identity = known[index];
    if (!identity || isGone(host)) return 0;
    const variables = { NAME: memberName, URL: clientUrl(identity) };
    const question = shellScript([{ script, variables, call: 'print_fullest_database "$URL"' }]);
    // The member's probe reports a member that does not answer.
    return Number.parseInt(String(await askHost(host, question)), 10) || 0;
  });
  const problem = unboundedHistoryProblem(Math.max(...(await Promise.all(sizes))), flags);
  if (!problem || (await isRefreshOrDestroy())) return;
  throw refusal(`etcd cluster ${name}: ${problem}`, component);
}

/** A cluster that has members and no roster is not new, and so keeps its history. */
export function recordedDefault(state: readonly StoredResource[], token: string): string {
  const roster = rosterStepOf(state, token);
  if (roster) return roster.defaultCompaction;
  const hasMembers = EtcdMemberRecord.readAll(state).some((member) => member.token === token);
  return hasMembers ? NO_COMPACTION : COMPACTION_OF_NEW_CLUSTER;
}

export function nextHistory(
  lastDefault: string,
  given: string | undefined,
  flags: Readonly<Record<string, string>>,
): History {
  const compaction = compactionFlagIn(flags) ? NO_COMPACTION : (given ?? lastDefault);
  return { compaction, byDefault: longerCompaction(lastDefault, compaction) };
}
