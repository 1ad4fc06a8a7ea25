import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { run } from "../../../components/internal/util/run.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { curl, etcdOnVms, FORCE_BY_HAND, UP, unitOf } from "../../support/etcd/onVms.ts";
import { ETCD_VMS } from "../../support/vms/project.ts";

for (const release of ["trixie", "bookworm"] as const) {
  describe(`an etcd pair on ${release} with an open v2 watch`, function () {
    this.timeout(600_000);
    this.bail(true);
    const etcd = etcdOnVms(ETCD_VMS, release);
    const { project, on } = etcd;
    /** Keeps a watch open, as Docker does, also across restarts of etcd and of the VM. */
    const watch = (vm: string) =>
      on(
        vm,
        `cat >/etc/watch.sh <<'END'\n${curl(vm, "/v2/keys/unused?wait=true")}\nEND
        printf '[Service]\\nExecStart=sh /etc/watch.sh\\nRestart=always\\nRestartSec=1\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/watch.service
        systemctl enable --now watch 2>/dev/null`,
      );
    beforeEach(() => Promise.all(ETCD_VMS.map(watch)));

    /** Cuts the power of both VMs, and starts the follower again. */
    async function loseLeader() {
      const leader = await etcd.leader();
      const survivor = ETCD_VMS.find((vm) => vm !== leader) ?? assert.fail();
      await setTimeout(500); // The database saves a write within 100 ms.
      await run("docker", ["kill", ...ETCD_VMS.map(project().containerOf)]);
      await run("docker", ["start", project().containerOf(survivor)]);
      await eventually(() => on(survivor, "systemctl is-active ssh"), 60_000, 300);
      project().replace(leader, true);
      return survivor;
    }

    it("lets each member stop by itself when a flag changes", async () => {
      project().edit({ flags: { "snapshot-count": "50000" } });
      await project().runs(UP);
      for (const vm of ETCD_VMS) {
        const log = await on(vm, `journalctl --unit ${unitOf(vm)} --output cat`);
        assert.match(log, /Stopped/);
        assert.doesNotMatch(log, /SIGKILL/);
      }
    });

    it("leaves the cluster again if a member joins a cluster that was forced by hand with other data", async () => {
      await etcd.ask("e1", "put forced old");
      await etcd.ask("e1", "put forced new");
      const survivor = await loseLeader();
      // Without a leader, etcd has not learnt that its last entry is committed.
      await etcd.whileStopped(survivor, FORCE_BY_HAND);
      await etcd.awaitQuorum(survivor);
      const refusal = await project().refusal(UP);
      assert.equal((await etcd.ask(survivor, "member list")).split("\n").length, 1);
      await etcd.choose(refusal, survivor);
      for (const vm of ETCD_VMS) assert.deepEqual(await etcd.read(vm, "forced"), ["new", ""]);
    });

    for (const api of ["v2", "v3"]) {
      it(`has the last write, of the ${api} API, on both members after a power cut and the loss of the leader's VM`, async () => {
        await etcd.write("e1", api, "old");
        await etcd.write("e1", api, "new");
        if (api === "v3") await etcd.ask("e1", "put last new");
        const survivor = await loseLeader();
        const earlierCopies = await etcd.copiesOn(survivor);
        const printed = await project().runs("pulumi up --yes");

        await etcd.assertEverywhere(api, "new");
        await etcd.assertHealthy();
        if (api === "v3") assert.deepEqual(await etcd.read(survivor, "last"), ["new", ""]);
        const copies = (await etcd.copiesOn(survivor)).filter(
          (each) => !earlierCopies.includes(each),
        );
        assert.equal(copies.length, 1);
        naming(...copies)({ message: printed });
      });
    }

    it("leaves nothing when it is destroyed", () => project().leavesNothing());
  });
}
