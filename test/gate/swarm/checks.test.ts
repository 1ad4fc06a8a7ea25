import assert from "node:assert/strict";
import { inspectTables } from "../../../lab/commands/terminal/inspectTables.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import { liveModel } from "../../../lab/teach/picture/liveModel.ts";
import { inspect } from "../../../lab/verify/inspect/inspect.ts";
import { accusations } from "../../support/environment/accusations.ts";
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

  it("passes its checks, those of the lab overlay among them, and a second preview shows no change", async () => {
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.length, 21);
    await unchanged(lab, { refresh: true });
  });

  it("passes a check from a task when no other is selected", async () => {
    const { code, stdout, stderr } = await labCommand(
      lab,
      "verify",
      "--only",
      `11.5-http-${NODES[0]}`,
    );
    assert.equal(code, 0, stdout + stderr);
  });

  it("has no problem for lab doctor, which says what the kernel has not", async () => {
    const findings = await runDoctor(lab.name, lab.env);
    assert.deepEqual(
      findings
        .filter(({ level }) => level !== "ok")
        .map(({ on: where, what }) => `${where}: ${what}`),
      [],
    );
    assert.ok(findings.some(({ id, what }) => id === "kernel-feature" && /ip_vs/.test(what)));
  });

  it("is shown by lab inspect, with the tasks of its services", async () => {
    const text = inspectTables(await inspect(lab.name, await lab.outputs()));
    for (const line of [
      /^docker-node1 .*26\.1\./m,
      /^web\S* +docker-node2 +healthy/m,
      /^demo +docker-node2 +overlay/m,
    ]) {
      assert.match(text, line);
    }
  });

  it("is drawn by lab graph --live with everything up", async () => {
    const { nodes, links } = await liveModel(lab.name, await lab.outputs());
    assert.deepEqual(
      [...nodes, ...links].flatMap(({ id, state }) => (state === "up" ? [] : `${id} ${state}`)),
      [],
    );
  });

  it("has a way from one task to another, by the names of their services", async () => {
    const { code, stdout, stderr } = await labCommand(lab, "explain", `web@${NODES[1]}`, "redis");
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /vxlan0 .*reply from ([\d.]+)\n.* redis as \1$/ms);
  });

  it("has no fault for lab explain, whatever the object", async () => {
    assert.deepEqual(await accusations(lab.name, await lab.outputs()), []);
  });
});
