import assert from "node:assert/strict";
import { join } from "node:path";
import { type Environment, makeEnvironment } from "../../support/environment/environment.ts";
import { linesOf, plainPulumi } from "../../support/environment/plainPulumi.ts";
import { scratchFolder } from "../../support/workshop.ts";

const stackOutputs = async (lab: Environment): Promise<Record<string, unknown>> =>
  JSON.parse(await plainPulumi(lab, ["stack", "output", "--json"]));

describe("stack outputs that are unknown during a preview", function () {
  this.timeout(300_000);
  const labs = ["namespaces", "ports", "counter"];
  let lab: Environment;
  let outputs: Record<string, unknown>;

  const upWithPlan = async (): Promise<void> => {
    const plan = join(scratchFolder(), "plan.json");
    const experimental = { PULUMI_EXPERIMENTAL: "true" };
    await plainPulumi(lab, ["preview", "--save-plan", plan], experimental);
    await plainPulumi(lab, ["up", "--yes", "--skip-preview", "--plan", plan], experimental);
  };

  before(async () => {
    lab = await makeEnvironment({ labs, shortOutputs: false });
    await upWithPlan();
    outputs = await stackOutputs(lab);
  });
  after(() => lab.remove());

  it("are set by the first update and kept by the second when both follow a saved plan", async () => {
    assert.deepEqual(outputs, await lab.outputs());
    await upWithPlan();
    assert.deepEqual(await stackOutputs(lab), outputs);
  });

  for (const command of [
    "up --yes --expect-no-changes",
    "refresh --yes --run-program",
    "up --yes --target **::addresses",
  ]) {
    it(`are unchanged after \`pulumi ${command}\``, async () => {
      await plainPulumi(lab, command.split(" "));
      assert.deepEqual(await stackOutputs(lab), outputs);
      assert.deepEqual(await lab.outputs(), outputs);
    });
  }

  it("are only the URLs by default, and return with shortOutputs: false, while lab keeps its copy", async () => {
    lab.settle({ labs });
    assert.ok(linesOf(await plainPulumi(lab, ["preview"])).length <= 15);
    await upWithPlan();
    assert.deepEqual(await stackOutputs(lab), { urls: outputs.urls });
    assert.deepEqual(await lab.outputs(), outputs);
    lab.settle({ labs, shortOutputs: false });
    await upWithPlan();
    assert.deepEqual(await stackOutputs(lab), outputs);
  });
});

describe("a first update that fails after its practice node is ready", function () {
  this.timeout(400_000);
  // Nothing serves this URL on the node, so the download of etcd fails.
  const archive = { version: "3.5.21", url: "http://127.0.0.1:1/etcd.tar.gz" };
  const settings = { labs: ["etcd"], etcd: { archive } };
  let lab: Environment;

  before(async () => {
    lab = await makeEnvironment({ ...settings, overlay: { nodes: 1 } });
  });
  after(() => lab.remove());

  it("sets no stack outputs, but a later change that would replace the node is still refused", async () => {
    await assert.rejects(lab.stack.up(), /etcd\.tar\.gz/);
    assert.deepEqual(await stackOutputs(lab), {});
    assert.deepEqual(Object.keys((await lab.outputs()).hosts), ["docker-node1"]);
    lab.settle({ ...settings, overlay: { nodes: 1, subnet: "192.168.213.0/24" } });
    await assert.rejects(lab.stack.preview(), /docker-node1 would be replaced/);
  });
});
