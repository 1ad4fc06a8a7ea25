import assert from "node:assert/strict";
import { naming } from "../../support/assertions.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { freshPair, itLeavesBare } from "../../support/hosts/freshPair.ts";
import { PINGS, pingsFromStranger } from "../../support/hosts/stranger.ts";

describe("the port guard of the lab overlay, on hosts with a public and a private interface", function () {
  this.timeout(900_000);
  const pair = freshPair("bookworm", { cloud: "two-interfaces" });
  const settle = (settings = {}) =>
    pair.lab().settle({ labs: ["overlay"], hosts: pair.hosts().settings, ...settings });
  const pings = () =>
    pingsFromStranger(pair.hosts(), {
      host: "h2",
      container: pair.lab().named("test13"),
      network: pair.lab().named("demo"),
    });

  it("lets a stranger's packets into the overlay with guardPorts: false", async () => {
    settle({ guardPorts: false });
    await pair.lab().stack.up();
    assert.equal(await pings(), PINGS);
  });

  it("starts a stopped engine, and fails at the end while other software uses 4789", async () => {
    await pair.hosts().on("h2", "systemctl stop docker.socket docker");
    await pair.hosts().on("h2", "ip link add theirs type vxlan id 7 dstport 4789");
    settle();
    await assert.rejects(pair.lab().stack.up(), naming("h2-guard", "guardPorts"));
    await pair.hosts().on("h2", "systemctl is-active docker; ip link delete theirs");
  });

  it("drops a stranger's packets by default, and restarts no engine", async () => {
    const engine = () => pair.hosts().on("h2", "pidof dockerd");
    const before = await engine();
    settle();
    await pair.comesUp(21);
    assert.deepEqual([await pings(), await engine()], [0, before]);
  });

  it("drops a stranger's packets after a reboot", async () => {
    await pair.survivesReboot();
    assert.equal(await pings(), 0);
  });

  it("is no fault for the doctor, explain and sweep", async () => {
    const findings = (await pair.doctor()).filter(({ id }) => /firewall|port/.test(id));
    assert.deepEqual(
      findings.filter(({ level }) => level !== "ok"),
      [],
    );
    assert.equal(findings.filter(({ id }) => id === "port-guard").length, 2);

    const { code, stdout } = await labCommand(pair.lab(), "explain", "test12", "test13");
    assert.equal(code, 0, stdout);
    assert.doesNotMatch((await labCommand(pair.lab(), "sweep")).stdout, /guard/);
  });

  itLeavesBare(pair);
});
