import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readRoster, rosterLine } from "../../components/lib/etcdMembership.ts";

const SCRIPT = new URL("../../components/etcd-cluster/roster.sh", import.meta.url);

const member = (number: number, hostId: string, { address = `10.0.0.${number}`, made = true } = {}) => {
  const place = { memberName: `node${number}`, address, clientPort: 2379, peerPort: 2380 };
  return rosterLine({ ...place, hostId, made });
};

/** Runs the script for these members; `last` is what it printed the last time. */
const ran = (members: readonly string[], last = "", TOKEN = "etcd-cluster-0123456789ab", CONTINUE_FROM = "") =>
  spawnSync("sh", ["-c", '. "$0" && up', SCRIPT.pathname], {
    env: { ...process.env, MEMBERS: members.join("\n"), TOKEN, CONTINUE_FROM, PULUMI_COMMAND_STDOUT: last },
    encoding: "utf8",
  });

function roster(...args: Parameters<typeof ran>): string {
  const { status, stdout, stderr } = ran(...args);
  assert.equal(status, 0, stderr);
  return stdout;
}

describe("the roster of an etcd cluster", () => {
  const both = [member(1, "a"), member(2, "b")];

  it("says that a cluster is the first one, and that it may be alive from then on", () => {
    const first = roster(both);
    assert.deepEqual(readRoster(first), { exists: "no", alone: "", former: [] });
    assert.deepEqual(readRoster(roster(both, first)), { exists: "yes", alone: "", former: [] });
  });

  it("names the survivor of two, and goes on naming it", () => {
    const lost = roster([member(1, "a"), member(2, "c")], roster(both));
    assert.equal(readRoster(lost).alone, "node1 lost-b");
    const later = roster([member(1, "a"), member(2, "c")], lost);
    assert.deepEqual(readRoster(later), { exists: "yes", alone: "node1 lost-b", former: [] });
    assert.equal(readRoster(roster([member(1, "d"), member(2, "c")], later)).alone, "node2 lost-a");
  });

  it("names the member that it is asked to continue from, once for each time that it is asked", () => {
    const next = (last: string, from = "") => roster(both, last, "t", from);
    const asked = next(next(""), "node2").replace(/^(alone node2) .+/m, "$1 earlier");
    assert.equal(readRoster(asked).alone, "node2 earlier");
    for (const from of ["node2", ""]) assert.equal(readRoster(next(asked, from)).alone, "node2 earlier");
    assert.match(readRoster(next(next(asked), "node2")).alone, /^node2 \d{4}-/);
  });

  it("names no survivor if the others have a quorum, if members are removed, or if a host is not one of Pulumi's", () => {
    const three = [...both, member(3, "c")];
    const before = roster(three);
    assert.equal(readRoster(roster([member(1, "x"), ...three.slice(1)], before)).alone, "");
    assert.equal(readRoster(roster(three.slice(0, 1), before)).alone, "");
    const own = [member(1, "a", { made: false }), member(2, "b", { made: false })];
    assert.equal(readRoster(roster([member(1, "x", { made: false }), own[1] ?? ""], roster(own))).alone, "");
  });

  it("says that a cluster is gone if the hosts of all members were replaced, with their addresses or without", () => {
    const before = roster(both);
    const { stdout, stderr } = ran([member(1, "x"), member(2, "y")], before);
    assert.deepEqual(readRoster(stdout), { exists: "lost", alone: "", former: [] });
    assert.match(stderr, /replaced.* lost.* empty/);
    const moved = [member(1, "x", { address: "10.0.1.1" }), member(2, "y", { address: "10.0.1.2" })];
    assert.equal(readRoster(roster(moved, before)).exists, "lost");
  });

  it("says that a cluster may live while one host is left, or was not Pulumi's to replace", () => {
    assert.equal(readRoster(roster([member(1, "a"), member(2, "y")], roster(both))).exists, "yes");
    const own = (number: number) => [member(number, `10.0.0.${number}`, { made: false })];
    assert.equal(readRoster(roster(own(2), roster(own(1)))).exists, "yes");
  });

  it("knows no member of a cluster with another token", () => {
    assert.deepEqual(readRoster(roster([member(1, "a")], roster(both), "u")), { exists: "no", alone: "", former: [] });
  });

  it("remembers former members by their addresses, in the form that states have", () => {
    const line = (at: number, host: string) =>
      `node${at} http://10.0.0.${at}:2379 http://10.0.0.${at}:2380 ${host} made`;
    const moved = roster([member(1, "a"), member(3, "c")], roster(both, "", "t"), "t");
    assert.equal(
      moved,
      `exists yes\ntoken t\nmember ${line(1, "a")}\nmember ${line(3, "c")}\nformer ${line(2, "b")}\n`,
    );
    const former = { memberName: "node2", address: "10.0.0.2", clientPort: 2379, peerPort: 2380 };
    assert.deepEqual(readRoster(moved).former, [former]);
    assert.deepEqual(readRoster(moved.replaceAll("http:", "https:")).former, [{ ...former, tls: true }]);
  });
});
