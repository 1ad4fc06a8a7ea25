import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { backupsFolder } from "../../../lab/etcd/backupFile.ts";
import { begin, NPX_PULUMI } from "../../support/environment/begin.ts";
import { unchanged } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { etcdctl, freshPair } from "../../support/hosts/freshPair.ts";

// The first host has created the network.
for (const [lost, kept] of [
  ["h1", "h2"],
  ["h2", "h1"],
] as const) {
  describe(`the overlay lab on two hosts, when ${lost} is gone for good`, function () {
    this.timeout(1_200_000);
    const pair = freshPair("bookworm");
    const { hosts, lab } = pair;
    after(() => rmSync(backupsFolder(lab().name), { recursive: true, force: true }));

    it("continues on the other one, with all keys", async () => {
      pair.settle(["overlay"]);
      await lab().stack.up();
      await hosts().on(kept, etcdctl(kept, "put kept yes"));
      await hosts().cutPower(lost);
      lab().settle({
        labs: ["overlay"],
        hosts: hosts().settings.map((host) => ({ ...host, gone: host.name === lost })),
      });

      const recorded = async () => (await lab().stack.exportStack()).deployment.resources.length;
      const before = await recorded();
      assert.notEqual(await begin(lab(), NPX_PULUMI, "up", "--stack", lab().name).ended, 0);
      assert.equal(await recorded(), before, "an update that nobody confirmed has changed the state");

      assert.match((await labCommand(lab(), "recover", "--yes")).stdout, new RegExp(`--from ${kept}`));
      const { code, stdout, stderr } = await labCommand(lab(), "recover", "--from", kept, "--yes");
      assert.equal(code, 0, stdout + stderr);
      assert.equal(await hosts().on(kept, etcdctl(kept, "get --print-value-only kept")), "yes");
      await unchanged(lab());
    });

    it("is destroyed without it", async () => {
      await lab().stack.destroy();
      await pair.isBare(kept);
    });
  });
}
