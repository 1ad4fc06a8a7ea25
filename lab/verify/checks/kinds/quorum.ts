import { failureTolerance } from "../../../../components/etcd/index.ts";
import { etcdStorageProblems, readEtcdStorage } from "../../../hosts/etcd/room.ts";
import { etcdMembers, etcdVersion, hasQuorum } from "../../../hosts/etcd.ts";
import { checkKind } from "../kind.ts";

export default checkKind("quorum", {
  how:
    "etcd's health check is run, which needs a majority; each member is asked " +
    "for its version, data, alarms and database size, and the local one for disk space",
  mayBe:
    "members that are stopped, cannot reach each other or hold different data, " +
    "a full disk, or a database at its quota",
  async probe({ on, member = on, members }, sessions) {
    const session = sessions(on);
    const own = { name: member, session };
    const names = Object.keys(members).sort();
    const clients = Object.entries(members).map(([name, client]) => ({ name, client }));
    const [healthy, known = [], room, ...answers] = await Promise.all([
      hasQuorum(own),
      etcdMembers(own),
      readEtcdStorage(session, member, clients),
      ...Object.values(members).map((url) => etcdVersion(own, url)),
    ]);
    const answering = answers.filter((answer) => answer !== undefined).length;
    const alive = `${on} reaches ${answering} of ${names.length} members`;
    const problems = (room ? etcdStorageProblems(room) : [])
      .map(({ what }) => `; ${what}`)
      .join("");
    const failed = (actual: string) => ({ passed: false, actual: `${actual}${problems}` });
    const quorum = names.length - failureTolerance(names.length);
    if (healthy === undefined) return failed(`the quorum cannot be read: ${alive}`);
    if (!healthy) return failed(`no quorum: ${alive}, and a quorum needs ${quorum}`);
    const [unknown] = room?.unknown ?? ["etcd's health cannot be read"];
    const haveAllAnswered = answering === names.length;
    if (haveAllAnswered && unknown) return failed(`quorum, ${alive}; ${unknown}`);
    const hasAllMembers = known.map(({ name }) => name).join() === names.join() && haveAllAnswered;
    return problems === ""
      ? { passed: hasAllMembers, actual: `healthy, ${alive}` }
      : failed(`quorum, ${alive}`);
  },
});
