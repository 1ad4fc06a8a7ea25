import { LabError } from "../../hosts/errors.ts";
import { etcdRoom, ROOM, roomProblems } from "../../hosts/etcd/room.ts";
import { etcdScript } from "../../hosts/etcd/script.ts";
import type { Finding } from "../../hosts/finding.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { memberSessions } from "./members.ts";

/** Makes room in the database of an etcd cluster that is at its quota. Keys keep their values. */
export async function crowdedSteps(environment: string, outputs: Outputs): Promise<Finding[]> {
  const members = memberSessions(environment, outputs);
  const clients = members.map(({ client }) => client);
  const fullness = async () => {
    const rooms = await Promise.all(
      members.map(({ name, session }) => etcdRoom(session, name, clients)),
    );
    return rooms
      .flatMap((room) => (room ? roomProblems(room) : []))
      .find(({ id }) => id === "etcd-compact");
  };
  const problem = await fullness();
  const [first] = members;
  if (!problem || !first) return [];
  const relieve = async () => {
    await etcdScript(first, ROOM, "compact", { NAME: first.name });
    // One at a time: a member does not answer while its database is rewritten.
    for (const member of members) await etcdScript(member, ROOM, "defrag", { NAME: member.name });
    await etcdScript(first, ROOM, "disarm", { NAME: first.name });
    const still = await fullness();
    if (!still) return;
    throw new LabError(
      `${still.what}, even without old revisions: delete v3 keys, or raise the etcd flag quota-backend-bytes`,
    );
  };
  return [
    {
      ...problem,
      what: `etcd: ${problem.what}`,
      fix: "etcdctl compact drops old revisions of v3 keys, defrag shrinks one member after the other, and alarm disarm lets etcd write again",
      repair: relieve,
    },
  ];
}
