import { isDeepStrictEqual } from "node:util";
import type { Finding } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import {
  type EtcdStorage,
  needsChoice,
  parseEtcdStorage,
  peersOf,
  ETCD_STORAGE_SCRIPT as script,
} from "../hosts/etcd/room.ts";
import { type EtcdHost, etcdScript } from "../hosts/etcd/script.ts";
import { stampOf } from "./backupFolder.ts";
import type { OperatedCluster } from "./cluster.ts";
import { joinAnew, REPLACE_SCRIPT } from "./replace.ts";

// The steps that mend what the verdict of components/etcd/scripts/health.sh finds.

/** Returns the verdict of the first asked member whose host answers. Throws if no host answers. */
export async function readVerdict(
  { members }: OperatedCluster,
  asked: readonly EtcdHost[] = members,
): Promise<EtcdStorage> {
  const call = { script, verb: "room", variables: { PEERS: peersOf(members) } };
  const reasons: string[] = [];
  for (const member of asked) {
    const facts = await etcdScript(member, call).catch((error: Error) => error);
    if (!(facts instanceof Error)) return parseEtcdStorage(facts);
    reasons.push(facts.message);
  }
  throw new LabError(reasons.join("; "));
}

const isQuotaProblem = ({ id }: Finding): boolean => id === "etcd-compact";

/** Returns a step that drops the old revisions if the database is full. Every key keeps its value. */
export function quotaSteps(cluster: OperatedCluster, { verdict }: EtcdStorage): Finding[] {
  return verdict.filter(isQuotaProblem).map((problem) => ({
    ...problem,
    caution: "a client can no longer read or watch from an old revision",
    fix:
      "etcdctl compact drops old revisions of v3 keys, defrag shrinks one member " +
      "after the other, and alarm disarm lets etcd write again",
    repair: () => freeSpace(cluster),
  }));
}

async function freeSpace(cluster: OperatedCluster): Promise<void> {
  // A member does not respond while its database is rewritten.
  for (const member of cluster.members)
    await etcdScript(member, { script, verb: "shrink", bytes: await databaseBytesOf(member) });
  await disarm(cluster, "NOSPACE");
  const remaining = (await readVerdict(cluster)).verdict.find(isQuotaProblem);
  if (!remaining) return;
  throw new LabError(
    `${remaining.what}, even without old revisions: delete v3 keys with etcdctl del, ` +
      `then run ${cluster.commands.recover} again. ` +
      "In your own program you can also raise quota-backend-bytes in flags",
  );
}

async function databaseBytesOf(member: EtcdHost): Promise<number> {
  const facts = await etcdScript(member, { script, verb: "size" });
  return Number(facts.get("bytes")) || 0;
}

async function disarm({ members: [first] }: OperatedCluster, ALARM: string): Promise<void> {
  if (first) await etcdScript(first, { script, verb: "disarm", variables: { ALARM } });
}

/**
 * Returns the steps that give all members the data of the majority, and that end the alarm
 * CORRUPT. Returns undefined if only a person can tell which data is right.
 */
export function agreementSteps(
  cluster: OperatedCluster,
  found: EtcdStorage,
): Finding[] | undefined {
  const { groups, alarms, unknown } = found;
  const difference = found.verdict.find(needsChoice);
  if (!difference) return [];
  const alarmSteps = alarms.includes("CORRUPT") ? [corruptionStep(cluster)] : [];
  const [largest, ...others] = groups;
  // A member that does not answer may be the reason for the alarm.
  if (!largest) return unknown.length === 0 ? alarmSteps : undefined;
  const size = cluster.members.length;
  // etcd adds no member while another member is silent.
  if (2 * largest.length <= size || groups.flat().length < size) return undefined;
  const minority = others.flat().join(", ");
  const replacement = {
    ...difference,
    caution: `writes that only ${minority} had will no longer be in the cluster`,
    fix: `lets ${minority} keep a copy of the data, and join ${largest.join(", ")} anew`,
    repair: () => replaceMinority(cluster, groups),
  };
  return [replacement, ...alarmSteps];
}

const corruptionStep = (cluster: OperatedCluster): Finding => ({
  id: "etcd-corrupt",
  level: "problem",
  what: "alarm CORRUPT: the v3 API refuses writes",
  fix: "ends the alarm, if all members have the same data",
  repair: () => requireAgreement(cluster).then(() => disarm(cluster, "CORRUPT")),
});

async function replaceMinority(
  cluster: OperatedCluster,
  groups: EtcdStorage["groups"],
): Promise<void> {
  const [majority = [], ...others] = groups;
  const sponsor = cluster.members.find(({ name }) => majority.includes(name));
  const current = await readVerdict(cluster);
  if (!sponsor || !isDeepStrictEqual(current.groups, groups))
    throw new LabError(`etcd has changed since the plan; run ${cluster.commands.recover} again`);
  await refuseUnrecordedMembers(cluster, sponsor);
  const replacement = { stamp: stampOf(new Date()), bytes: await databaseBytesOf(sponsor) };
  const joiners = cluster.members.filter(({ name }) => others.flat().includes(name));
  // A member that joins gets its data from the leader, so the whole minority leaves first.
  for (const joiner of joiners) {
    await etcdScript(joiner, { script: REPLACE_SCRIPT, verb: "halt" });
    const variables = { PEER: joiner.peer };
    await etcdScript(sponsor, { script: REPLACE_SCRIPT, verb: "expel", variables });
  }
  for (const joiner of joiners) console.log(await joinAnew(joiner, sponsor, replacement));
  await requireAgreement(cluster);
}

/** With a member that the state has forgotten, the majority of the others may be no quorum. */
async function refuseUnrecordedMembers(cluster: OperatedCluster, asked: EtcdHost): Promise<void> {
  const facts = await etcdScript(asked, { script: REPLACE_SCRIPT, verb: "peers" });
  const recorded = cluster.members.map(({ peer }) => peer);
  const stranger = facts.all("peer").find((peer) => !recorded.includes(peer));
  if (stranger === undefined) return;
  throw new LabError(
    `etcd has a member at ${stranger} that the stack's state lacks, so no member was replaced; ` +
      `${cluster.commands.diagnose} lists your choices`,
  );
}

async function requireAgreement(cluster: OperatedCluster): Promise<void> {
  const { verdict, groups, unknown } = await readVerdict(cluster);
  const doubt = groups.length > 0 ? verdict.find(needsChoice)?.what : unknown[0];
  if (doubt) throw new LabError(`etcd: ${doubt}; ${cluster.commands.diagnose} says more`);
}
