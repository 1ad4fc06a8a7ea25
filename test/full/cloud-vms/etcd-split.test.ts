import assert from "node:assert/strict";
import { eventually } from "../../support/assertions.ts";
import {
  etcdOnVms,
  FORCE_BY_HAND,
  folderOf,
  PREVIEW,
  UP,
  unitOf,
} from "../../support/etcd/onVms.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";

const VMS = ["e1", "e2", "e3"];

describe("three etcd members of which one goes astray", function () {
  this.timeout(600_000);
  this.bail(true);
  const etcd = etcdOnVms(VMS, "trixie");
  const { project, on, ask } = etcd;
  const allCopies = async () => (await Promise.all(VMS.map(etcd.copiesOn))).flat();
  /** Runs an update, and returns the members that have kept a copy which the update has named. */
  async function membersCopiedBy(update: () => Promise<string>) {
    const earlier = await allCopies();
    const warnings = (await update()).match(/warning: .*/g)?.join("\n") ?? "";
    const added = (await allCopies()).filter((copy) => !earlier.includes(copy));
    assert.deepEqual(
      warnings
        .match(/\S+data\.before-\S+/g)
        ?.filter((each, index, all) => all.indexOf(each) === index)
        .sort() ?? [],
      added,
    );
    return VMS.filter((vm) => added.some((copy) => copy.startsWith(folderOf(vm))));
  }
  const restoreOnE1 = async (flags = "") => {
    await ask("e1", "snapshot save /root/snapshot.db 2>&1");
    await etcd.whileStopped(
      "e1",
      `rm -r data; etcdctl snapshot restore /root/snapshot.db --data-dir data ${flags} 2>&1`,
    );
    await Promise.all(VMS.map(etcd.awaitQuorum));
  };
  let refusal: string;

  it("is drift, and fails up with both sides, after a snapshot is restored on e1 alone", async () => {
    const peerUrl = `https://${project().addressOf("e1")}:2380`;
    await restoreOnE1(
      `--name e1 --initial-cluster e1=${peerUrl} --initial-advertise-peer-urls ${peerUrl}`,
    );
    await etcd.write("e2", "majority", "kept");
    const sides = /e2, e3 \(cluster \w+, revision \d+.*\); e1 \(cluster \w+, revision \d+/;
    assert.match(await project().refusal(PREVIEW), sides);
    assert.match(await project().refusal(UP), sides);
  });

  it("keeps the majority's key when e2 is stopped too", async () => {
    await on("e2", `systemctl stop ${unitOf("e2")}`);
    refusal = await project().refusal(UP);
    assert.match(refusal, /e2, e3 \(cluster/);
    for (const vm of ["e2", "e3"])
      assert.deepEqual(await etcd.read(vm, "majority"), ["kept", "kept"]);
    assert.deepEqual(await allCopies(), []);
  });

  it("goes on with the majority, which keeps running, and e1 keeps a copy", async () => {
    const [, ...before] = await etcd.starts();
    assert.deepEqual(await membersCopiedBy(() => etcd.choose(refusal, "e2")), ["e1"]);
    await etcd.assertEverywhere("majority", "kept");
    assert.deepEqual((await etcd.starts()).slice(1), before);
  });

  it("goes on with the restored member if the user chooses that member, and all keep a copy", async () => {
    await restoreOnE1();
    await etcd.write("e1", "minority", "kept");
    refusal = await project().refusal(UP);
    assert.deepEqual(await membersCopiedBy(() => etcd.choose(refusal, "e1")), VMS);
    await etcd.assertEverywhere("minority", "kept");
  });

  it("refuses a cluster that was forced by hand on e1, and goes on with a key that only the others have", async () => {
    await on("e1", `systemctl stop ${unitOf("e1")}`);
    await eventually(() => etcd.write("e2", "later", "kept"), 20_000);
    // In a network namespace, the others do not tell the temporary etcd what it has missed.
    await on("e1", `cat >/root/force.sh <<'END'\nip link set lo up; ${FORCE_BY_HAND}\nEND`);
    await etcd.whileStopped("e1", "unshare --net sh -e /root/force.sh");
    await etcd.awaitQuorum("e1");
    const copies = await allCopies();
    refusal = await project().refusal(UP);
    assert.match(refusal, /e1 \(cluster \w+, revision \d+.*\); e2 \(cluster \w+, .*revision \d+/);
    assert.deepEqual(await allCopies(), copies);
    await etcd.choose(refusal, "e2");
    await etcd.assertEverywhere("later", "kept");
  });

  it("names the member with another value at the same revision, and replaces only that member", async () => {
    await etcd.write("e1", "value", "genuine-value");
    await etcd.whileStopped("e3", "sed -i s/genuine-value/damaged-value/g data/member/snap/db");
    await etcd.awaitQuorum("e3");
    assert.match(await project().refusal(PREVIEW), /data of e3 .* data of e1, e2 /);
    refusal = await project().refusal(UP);
    assert.deepEqual(await membersCopiedBy(() => etcd.choose(refusal, "e1")), ["e3"]);
    await etcd.assertEverywhere("value", "genuine-value");
  });

  it("lets recover replace a leader with another value, and a member that has split off", async () => {
    const isRecovered = async (stray: string) => {
      const earlier = await etcd.copiesOn(stray);
      await etcd.recover(await project().refusal(UP));
      const added = (await etcd.copiesOn(stray)).filter((copy) => !earlier.includes(copy));
      assert.equal(added.length, 1);
      // The next update of this member would name the copy too.
      await on(stray, `rm -r ${added[0]}`);
      await etcd.assertEverywhere("value", "genuine-value");
      await etcd.assertHealthy();
    };
    await etcd.whileStopped("e1", "sed -i s/genuine-value/damaged-value/g data/member/snap/db");
    await etcd.awaitQuorum("e1");
    const id = await on("e1", `${etcdctl("e1", "endpoint status")} | cut -d , -f 2`);
    await ask(await etcd.leader(), `move-leader ${id}`);
    await isRecovered("e1");
    await restoreOnE1();
    await isRecovered("e1");
  });

  const DAMAGES = {
    "has the disk of an earlier time": async (vm: string) => {
      await etcd.whileStopped(vm, "cp -a data /root/earlier");
      await etcd.awaitQuorum(vm);
      await etcd.write(vm, "since", "kept");
      await etcd.whileStopped(vm, "rm -r data; mv /root/earlier data");
    },
    "has a damaged database": (vm: string) =>
      etcd.whileStopped(vm, "dd if=/dev/zero of=data/member/snap/db bs=4k count=2 conv=notrunc"),
    "was removed from the cluster by hand": async (vm: string) => {
      const id = `$(${etcdctl(vm, "endpoint status")} | cut -d , -f 2)`;
      await eventually(() => ask(vm, `member remove ${id}`), 20_000, 1000);
    },
  };
  for (const [what, damage] of Object.entries(DAMAGES)) {
    it(`keeps a copy and joins anew if a follower ${what}`, async () => {
      const leader = await etcd.leader();
      const follower = VMS.find((vm) => vm !== leader) ?? assert.fail();
      await damage(follower);
      const preview = await project().refusal(PREVIEW);
      if (what.startsWith("has")) assert.match(preview, /\((tocommit.* range|invalid database)\)/);
      assert.deepEqual(await membersCopiedBy(() => project().runs(UP)), [follower]);
      await etcd.assertEverywhere("since", "kept");
      await etcd.assertHealthy();
    });
  }

  it("deletes a member's copies with the member", async () => {
    assert.notDeepEqual(await etcd.copiesOn("e3"), []);
    project().edit({ members: ["e1", "e2"] });
    await project().runs(UP);
    assert.equal(await on("e3", "find /var/lib -name 'data.before-*'"), "");
  });

  it("is destroyed although its members have split", async () => {
    await ask("e1", "snapshot save /root/snapshot.db 2>&1");
    await etcd.whileStopped(
      "e1",
      "rm -r data; etcdctl snapshot restore /root/snapshot.db --data-dir data 2>&1",
    );
    await etcd.remove();
    for (const vm of VMS)
      assert.equal(await on(vm, "find /var/lib /etc -name 'dockernet-etcd*'"), "");
    await project().leavesNothing();
  });
});
