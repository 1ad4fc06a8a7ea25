import {
  type Cause,
  type Change,
  changedSettings,
  hasChanged,
  interruptionLines,
  isSecret,
  isUnknown,
} from "../../host/script/change.ts";
import { EtcdMemberRecord, EtcdRosterRecord } from "../../internal/state/records/etcd.ts";
import { readRoster } from "./rosterRules.ts";

// What a preview says about the steps of an etcd cluster.

/** The variables of member.sh that are part of the member's unit, by the argument that sets them. */
const RESTARTING = {
  address: EtcdMemberRecord.variables("address"),
  clientPort: EtcdMemberRecord.variables("clientPort"),
  peerPort: EtcdMemberRecord.variables("peerPort"),
  metricsPort: ["METRICS_PORT"],
  supervisor: ["SUPERVISOR"],
  enableV2: ["V2"],
};
const FLAGS = EtcdMemberRecord.variables("flags");

/** What the cluster's other steps will do. A preview does not know the outputs of a step that runs. */
export interface Foresight {
  readonly renewsCertificates: boolean;
  readonly mayRecover: boolean;
}

export function describeMemberChange(
  change: Change,
  { renewsCertificates, mayRecover }: Foresight,
): string[] {
  const member = `etcd member ${change.before.NAME}`;
  if (change.operation === "create") return [];
  if (change.operation === "replace") return [`will create ${member} anew, without its data`];
  const causes = [
    ...changedFlags(change),
    ...changedSettings(change, RESTARTING),
    ...changedSource(change),
    ...(renewsCertificates ? [{ text: "new certificates", isCertain: true }] : []),
    ...(mayRecover ? recoveryOf(change) : []),
  ];
  return interruptionLines(change, `restart ${member}`, causes, effectOnWrites(change));
}

function changedFlags(change: Change): Cause[] {
  const before = EtcdMemberRecord.parse(change.before)?.flags ?? {};
  const after = EtcdMemberRecord.parse(change.after)?.flags ?? {};
  const names = Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name]);
  if (names.length === 0) return changedSettings(change, { flags: FLAGS });
  const texts = names.sort().map((name) => {
    if (after[name] === undefined) return `without --${name}`;
    return `--${name}=${isSecret(change, FLAGS) ? "[secret]" : after[name]}`;
  });
  return [{ text: texts.join(", "), isCertain: true }];
}

/** Without the argument `source`, only the host knows whether its etcd is from the archive. */
function changedSource(change: Change): Cause[] {
  const { SOURCE, VERSION } = change.after;
  if (!hasChanged(change, "SOURCE") && !hasChanged(change, "VERSION")) return [];
  const isCertain = SOURCE === "archive" && change.before.SOURCE === "archive";
  if (SOURCE === "either") return [{ text: `etcd ${VERSION}, on a host without apt`, isCertain }];
  return [{ text: SOURCE === "archive" ? `etcd ${VERSION}` : "the package's etcd", isCertain }];
}

function recoveryOf(change: Change): Cause[] {
  const isNew = hasChanged(change, "ALONE") && change.after.ALONE !== "";
  const isPossible = isNew || isUnknown(change, ["ALONE"]);
  return isPossible ? [{ text: "a recovery of the quorum", isCertain: false }] : [];
}

/** A member may restart before a new member has joined, or after a former member has left. */
function effectOnWrites({ before, after }: Change): string {
  const sizes = [before, after].map(({ MEMBERS = "" }) => MEMBERS.split(",").length);
  return Math.min(...sizes) < 3
    ? "writes pause meanwhile"
    : "the members take turns, and writes go on";
}

/** Pulumi lists the deletion of a member's step, but not that the step takes the data along. */
export function describeLeavers({ before }: Change, declared: readonly string[]): string[] {
  const text = EtcdRosterRecord.parse(before)?.text;
  const names = text ? readRoster(text).members.map(({ memberName }) => memberName) : [];
  const leavers = names.filter((name) => !declared.includes(name));
  return leavers.map((name) => `will remove etcd member ${name}, with its copy of the data`);
}
