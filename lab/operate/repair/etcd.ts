import type { Finding } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import {
  ETCD_STORAGE_SCRIPT,
  etcdStorageProblems,
  readEtcdStorage,
} from "../../hosts/etcd/room.ts";
import { etcdScript } from "../../hosts/etcd/script.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { memberSessions } from "./members.ts";

/**
 * Returns a step that compacts and defragments etcd if its database has reached the size quota. The
 * step drops only old revisions, so every key keeps its current value.
 */
export async function etcdQuotaSteps(environment: string, outputs: Outputs): Promise<Finding[]> {
  const members = memberSessions(environment, outputs);
  const findQuotaProblem = async () => {
    const rooms = await Promise.all(
      members.map(({ name, session }) => readEtcdStorage(session, name, members)),
    );
    return rooms
      .flatMap((room) => (room ? etcdStorageProblems(room) : []))
      .find(({ id }) => id === "etcd-compact");
  };
  const problem = await findQuotaProblem();
  const [first] = members;
  if (!problem || !first) return [];
  const freeSpace = async () => {
    await etcdScript(first, ETCD_STORAGE_SCRIPT, "compact", { NAME: first.name });
    // Defragment the etcd members one at a time, because a member does not respond while its
    // database is rewritten.
    for (const member of members)
      await etcdScript(member, ETCD_STORAGE_SCRIPT, "defrag", { NAME: member.name });
    await etcdScript(first, ETCD_STORAGE_SCRIPT, "disarm", { NAME: first.name });
    const remaining = await findQuotaProblem();
    if (!remaining) return;
    throw new LabError(
      `${remaining.what}, even without old revisions: delete v3 keys with etcdctl del, ` +
        `then run npx lab recover ${environment} again`,
    );
  };
  return [
    {
      ...problem,
      what: `etcd: ${problem.what}`,
      fix:
        "etcdctl compact drops old revisions of v3 keys, defrag shrinks one member " +
        "after the other, and alarm disarm lets etcd write again",
      repair: freeSpace,
    },
  ];
}
