import assert from "node:assert/strict";
import { eventually } from "../../support/assertions.ts";
import { etcdOnVms, PREVIEW, UP } from "../../support/etcd/onVms.ts";
import { ETCD_VMS } from "../../support/vms/project.ts";

/** Delays each sync by 4 s, also of an etcd that starts later. */
const SLOW_DISK = `apt-get update; apt-get install --yes --no-install-recommends strace
  systemd-run --unit slow-disk sh -c 'while sleep 0.2; do
    strace --follow-forks --output /dev/null --trace fdatasync --inject fdatasync:delay_enter=4s --attach "$(pidof etcd)"
  done'`;

describe("an etcd pair whose disks need 4 s for each sync", function () {
  this.timeout(900_000);
  const etcd = etcdOnVms(ETCD_VMS, "trixie");
  const { project, on, ask } = etcd;

  it("names the slow disks and no forced recovery, and passes with the suggested election-timeout", async () => {
    await Promise.all(ETCD_VMS.map((vm) => on(vm, SLOW_DISK)));
    // After this write the members either keep electing, or stall together and keep their leader.
    await eventually(() => assert.rejects(ask("e1", "put slow yes")), 60_000);
    await eventually(() => project().refusal(PREVIEW), 60_000);
    const refusal = await project().refusal(UP);
    assert.match(refusal, /disk of e1, e2 .*\b4 s/);
    assert.doesNotMatch(refusal, /continueFrom|port 2380/);
    etcd.followFlag(refusal, "election-timeout");
    await project().runs(UP);
    await ask("e1", "--command-timeout 60s put slow yes");
    await Promise.all(ETCD_VMS.map((vm) => on(vm, "systemctl stop slow-disk")));
    await etcd.assertHealthy();
  });
});
