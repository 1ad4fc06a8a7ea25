import assert from "node:assert/strict";
import { inspectTables } from "../../../lab/commands/terminal/inspectTables.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import { liveModel } from "../../../lab/teach/picture/liveModel.ts";
import { inspect } from "../../../lab/verify/inspect/inspect.ts";
import { reportedFaults } from "../../support/environment/accusations.ts";
import { type Environment, failures } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { NODES } from "../../support/environment/onNode.ts";
import { sharedEnvironment } from "../../support/environment/swarm.ts";
import { unchanged } from "../../support/stacks/previews.ts";

describe("an environment with the swarm lab, on practice nodes of Debian 13", function () {
  this.timeout(400_000);
  let lab: Environment;

  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("passes its checks, including those shared with the overlay lab, and a second preview shows no change", async () => {
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.length, 21);
    await unchanged(lab, { refresh: true });
  });

  it("passes a check that runs inside a task when lab verify --only selects just that check", async () => {
    const { code, stdout, stderr } = await labCommand(
      lab,
      "verify",
      "--only",
      `11.5-http-${NODES[0]}`,
    );
    assert.equal(code, 0, stdout + stderr);
  });

  it("passes lab doctor, which reports on the kernel's ip_vs support", async () => {
    const findings = await runDoctor(lab.name, lab.env);
    assert.deepEqual(
      findings
        .filter(({ level }) => level !== "ok")
        .map(({ on: where, what }) => `${where}: ${what}`),
      [],
    );
    assert.ok(findings.some(({ id, what }) => id === "kernel-feature" && /ip_vs/.test(what)));
  });

  it("lab inspect lists the nodes, the overlay network and the services' tasks", async () => {
    const text = inspectTables(await inspect(lab.name, await lab.outputs()));
    for (const line of [
      /^docker-node1 .*26\.1\./m,
      /^web\S* +docker-node2 +healthy/m,
      /^demo +docker-node2 +overlay/m,
    ]) {
      assert.match(text, line);
    }
  });

  it("lab graph --live shows every node and link as up", async () => {
    const { nodes, links } = await liveModel(lab.name, await lab.outputs());
    assert.deepEqual(
      [...nodes, ...links].flatMap(({ id, state }) => (state === "up" ? [] : `${id} ${state}`)),
      [],
    );
  });

  it("lab explain traces the path between two tasks that are given by their service names", async () => {
    const { code, stdout, stderr } = await labCommand(lab, "explain", `web@${NODES[1]}`, "redis");
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /vxlan0 .*reply from ([\d.]+)\n.* redis as \1$/ms);
  });

  it("lab explain reports no fault for any object", async () => {
    assert.deepEqual(await reportedFaults(lab.name, await lab.outputs()), []);
  });
});
