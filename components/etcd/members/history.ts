import * as pulumi from "@pulumi/pulumi";
import { withoutDependencies } from "../../internal/pulumi/gated.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { EtcdMemberRecord } from "../../internal/state/records/etcd.ts";
import type { StoredResource } from "../../internal/state/resource.ts";
import {
  COMPACTION_OF_NEW_CLUSTER,
  compactionFlagIn,
  longerCompaction,
  NO_COMPACTION,
} from "../args/compaction.ts";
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
    .apply(async ([knownToken, given, flags]) =>
      nextHistory(recordedDefault(await recordedState(), knownToken), given, flags),
    );
  // A secret flag must not make the roster secret, nor make the roster depend on the flag's source.
  return pulumi.unsecret(withoutDependencies(history));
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
