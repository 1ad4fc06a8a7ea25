import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { backupsFolder } from "../../../lab/operate/repair/members.ts";
import { begin, NPX_PULUMI } from "../environment/begin.ts";
import { failures } from "../environment/environment.ts";
import { labCommand } from "../environment/labCommand.ts";
import { unchanged } from "../stacks/previews.ts";
import { etcdctl, type FreshPair } from "./freshPair.ts";

/**
 * Defines tests in which a running overlay lab permanently loses the host `lost`, and continues
 * with `settings`. These tests destroy the environment, so they must come last.
 */
export function itOutlives(
  pair: FreshPair,
  lost: "h1" | "h2",
  settings: object = { labs: ["overlay"] },
): void {
  const { hosts, lab } = pair;
  const kept = lost === "h1" ? "h2" : "h1";
  after(() => rmSync(backupsFolder(lab().name), { recursive: true, force: true }));

  it(`keeps all etcd keys through lab recover --from when ${lost} is permanently lost`, async () => {
    await hosts().on(kept, etcdctl(kept, "put kept yes"));
    await hosts().cutPower(lost);
    lab().settle({
      ...settings,
      hosts: hosts().settings.map((host) => ({ ...host, gone: host.name === lost })),
    });

    const recorded = async () => (await lab().stack.exportStack()).deployment.resources.length;
    const before = await recorded();
    assert.notEqual(await begin(lab(), NPX_PULUMI, "up", "--stack", lab().name).ended, 0);
    assert.equal(await recorded(), before, "an update that nobody confirmed has changed the state");

    assert.match(
      (await labCommand(lab(), "recover", "--yes")).stdout,
      new RegExp(`--from ${kept}`),
    );
    const { code, stdout, stderr } = await labCommand(lab(), "recover", "--from", kept, "--yes");
    assert.equal(code, 0, stdout + stderr);
    assert.equal(await hosts().on(kept, etcdctl(kept, "get --print-value-only kept")), "yes");
    await unchanged(lab());
  });

  it("can be destroyed without the lost host, which leaves the other host bare", async () => {
    await lab().stack.destroy();
    await pair.isBare(kept);
  });
}

/**
 * Defines a test that removes the first host from the settings of a running overlay lab. The first
 * host is the host that created the overlay network.
 */
export function itContinuesWithoutFirst({ hosts, lab, engine, isBare }: FreshPair): void {
  it("keeps the overlay network and all etcd keys on the remaining host", async () => {
    await hosts().on("h1", etcdctl("h1", "put kept yes"));
    lab().settle({
      labs: ["overlay"],
      overlay: { engine: engine() },
      hosts: hosts().settings.slice(1),
    });
    await lab().stack.up();
    assert.deepEqual(failures(await lab().verify()), []);
    assert.equal(await hosts().on("h2", etcdctl("h2", "get --print-value-only kept")), "yes");
    await unchanged(lab());
    await isBare("h1");
  });
}
