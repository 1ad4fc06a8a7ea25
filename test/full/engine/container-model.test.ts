import assert from "node:assert/strict";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { assertOnlyPreviewedChanges, describeModel } from "../../support/container/model.ts";
import { makeRig, type Program, type Rig } from "../../support/container/rig.ts";
import { workshop } from "../../support/workshop.ts";

// Together, these random seeds generate every kind of user action in the model (`WAYS` in
// support/container/model.ts).
describeModel([3, 101, 141], 6);

describe("changing Container arguments that the randomized model test does not cover", function () {
  this.timeout(300_000);
  const { subnet } = workshop();
  const program = (args: Program["args"]): Program => ({ args, network: { subnet } });
  let rig: Rig;
  before(async () => {
    rig = await makeRig("local");
    await rig.begin(program({}));
  });
  after(() => rig.remove());

  async function change(args: Program["args"]) {
    const { steps } = await rig.preview(program(args));
    await assertOnlyPreviewedChanges(rig, steps, () => rig.up(program(args)), !args?.containerName);
    await rig.unchanged(program(args));
  }
  const undo = () => change({}).then(rig.hasData);

  it("sets, changes and removes a fixed IP address", async () => {
    const fixed = () =>
      rig.inspect("{{range .NetworkSettings.Networks}}{{json .IPAMConfig}}{{end}}");
    for (const address of [hostAddress(subnet, 20), hostAddress(subnet, 21)]) {
      await change({ address });
      assert.equal(JSON.parse(await fixed()).IPv4Address, address);
    }
    await undo();
    assert.equal(JSON.parse(await fixed())?.IPv4Address, undefined);
  });

  it("moves the container between the default bridge, a user-defined network and no network", async () => {
    const networks = async () =>
      Object.keys(JSON.parse(await rig.inspect("{{json .NetworkSettings.Networks}}")));
    for (const network of ["bridge", rig.name, "none"]) {
      await change({ network });
      assert.deepEqual(await networks(), [network]);
    }
    await undo();
  });

  it("keeps the data when containerName changes", async () => {
    const containerName = `${rig.name}-renamed`;
    await change({ containerName });
    assert.equal(await rig.docker("exec", containerName, "cat", "/data/file"), rig.name);
    await undo();
  });

  it("runs the container to completion, with its data, when `job` is set", async () => {
    await change({ job: true, command: ["test", "-s", "/data/file"] });
    assert.equal(await rig.inspect("{{.State.Status}} {{.State.ExitCode}}"), "exited 0");
    await undo();
  });

  it("keeps the data when removeVolumes is set and then unset before the container is replaced", async () => {
    await change({ removeVolumes: true });
    await undo();
    await change({ hostname: "other" });
    await rig.hasData();
  });

  it("fails when imageHealthcheck is set for a new container whose image has no health check", async () => {
    await assert.rejects(
      rig.up(program({ imageHealthcheck: true, hostname: "checked" })),
      /imageHealthcheck/,
    );
    await undo();
  });
});
