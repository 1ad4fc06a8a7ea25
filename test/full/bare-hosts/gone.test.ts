import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { backupsFolder } from "../../../lab/etcd/backupFile.ts";
import { unchanged } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { etcdctl, freshPair } from "../../support/hosts/freshPair.ts";

describe("the overlay lab on two hosts, one of which is gone for good", function () {
  this.timeout(1_200_000);
  const pair = freshPair("bookworm");
  const { hosts, lab } = pair;
  after(() => rmSync(backupsFolder(lab().name), { recursive: true, force: true }));

  it("continues on the other one, with all keys", async () => {
    pair.settle(["overlay"]);
    await lab().stack.up();
    await hosts().on("h1", etcdctl("h1", "put kept yes"));
    await hosts().cutPower("h2");
    lab().settle({ labs: ["overlay"], hosts: hosts().settings.map((host) => ({ ...host, gone: host.name === "h2" })) });

    assert.match((await labCommand(lab(), "recover", "--yes")).stdout, /--from h1/);
    const { code, stdout, stderr } = await labCommand(lab(), "recover", "--from", "h1", "--yes");
    assert.equal(code, 0, stdout + stderr);
    assert.equal(await hosts().on("h1", etcdctl("h1", "get --print-value-only kept")), "yes");
    await unchanged(lab());
  });

  it("is destroyed without it", async () => {
    await lab().stack.destroy();
    await pair.isBare("h1");
  });
});
