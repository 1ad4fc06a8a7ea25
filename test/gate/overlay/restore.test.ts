import assert from "node:assert/strict";
import { join } from "node:path";
import { type Environment, unchanged } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { NODES, on } from "../../support/environment/nodes.ts";
import { sharedEnvironment } from "../../support/environment/overlay.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("the overlay lab's etcd", function () {
  this.timeout(400_000);
  let lab: Environment;
  const networkId = () => on(lab, 0, "docker", "network", "inspect", "--format", "{{.Id}}", "demo");
  before(async () => {
    lab = await sharedEnvironment();
  });

  it("is restored from a backup after all members lost their data, with the same network", async () => {
    const before = await networkId();
    const folder = scratchFolder();
    const file = join(folder, "etcd.tar");
    // Members do not run as root, and scratch members do: they must call nobody.
    const calls = "OUTPUT -p tcp --dport 2380 --syn -m owner --uid-owner 0".split(" ");
    for (const index of [0, 1]) await on(lab, index, "iptables", "-I", ...calls);
    const backup = await labCommand(lab, "backup", file);
    assert.equal(backup.code, 0, backup.stderr);
    for (const index of [0, 1]) {
      const counted = await on(lab, index, "iptables", "-vS", "OUTPUT");
      await on(lab, index, "iptables", "-D", ...calls);
      assert.match(counted, /--uid-owner 0 -c 0 0$/m);
    }
    const refused = await labCommand(lab, "restore", file, "--yes");
    assert.match(refused.stdout, /--overwrite/);
    assert.notEqual(refused.code, 0);
    const lose = (index: number) => {
      const unit = `dockernet-etcd-${NODES[index]}`;
      const script = `systemctl stop ${unit}; rm -r /var/lib/private/${unit}/data; systemctl start --no-block ${unit}`;
      return on(lab, index, "sh", "-c", script);
    };
    await Promise.all([lose(0), lose(1)]);
    const { code, stdout, stderr } = await labCommand(lab, "restore", file, "--yes");
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, new RegExp(` restored: ${(await lab.outputs()).checks.length} passed, 0 failed`));
    assert.equal(await networkId(), before);
    await unchanged(lab, { refresh: true });
  });
});
