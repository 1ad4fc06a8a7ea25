import assert from "node:assert/strict";
import { join } from "node:path";
import type { Environment } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { assertSameEtcdData, runOn } from "../../support/environment/onNode.ts";
import { sharedEnvironment } from "../../support/environment/overlay.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("the overlay lab's etcd", function () {
  this.timeout(400_000);
  let lab: Environment;
  const networkId = () =>
    runOn(lab, 1, "docker", "network", "inspect", "--format", "{{.Id}}", "demo");
  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("is restored from a backup after all members lost their data, with the same network", async () => {
    const before = await networkId();
    const folder = scratchFolder();
    const file = join(folder, "etcd.tar");
    // The backup's temporary etcd member must not contact any peer. That member runs as root and
    // the real members do not, so count root's connections to the peer port.
    const calls = "OUTPUT -p tcp --dport 2380 --syn -m owner --uid-owner 0".split(" ");
    for (const node of [1, 2]) await runOn(lab, node, "iptables", "-I", ...calls);
    const backup = await labCommand(lab, "backup", file);
    assert.equal(backup.code, 0, backup.stderr);
    for (const node of [1, 2]) {
      const counted = await runOn(lab, node, "iptables", "-vS", "OUTPUT");
      await runOn(lab, node, "iptables", "-D", ...calls);
      assert.match(counted, /--uid-owner 0 -c 0 0$/m);
    }
    const refused = await labCommand(lab, "restore", file, "--yes");
    assert.match(refused.stdout, /--overwrite/);
    assert.notEqual(refused.code, 0);
    const lose = (node: number) => {
      const unit = `dockernet-etcd-docker-node${node}`;
      const script = `systemctl stop ${unit}; rm -r /var/lib/private/${unit}/data; systemctl start --no-block ${unit}`;
      return runOn(lab, node, "sh", "-c", script);
    };
    await Promise.all([lose(1), lose(2)]);
    const { code, stdout, stderr } = await labCommand(lab, "restore", file, "--yes");
    assert.equal(code, 0, stdout + stderr);
    assert.match(
      stdout,
      new RegExp(` restored: ${(await lab.outputs()).checks.length} passed, 0 failed`),
    );
    assert.equal(await networkId(), before);
    await assertSameEtcdData(lab);
    await unchanged(lab, { refresh: true });
  });
});
