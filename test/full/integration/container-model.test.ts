import assert from "node:assert/strict";
import { hostAddress } from "../../../components/lib/cidr.ts";
import { describeModel, onlyAsListed } from "../../support/container/model.ts";
import { makeRig, type Program, type Rig } from "../../support/container/rig.ts";
import { workshop } from "../../support/workshop.ts";

// Together these seeds draw every way of the model.
describeModel([3, 101, 141], 6);

describe("the arguments that the model does not draw", function () {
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
    await onlyAsListed(rig, steps, () => rig.up(program(args)), !args?.containerName);
    await rig.unchanged(program(args));
  }
  const undo = () => change({}).then(rig.hasData);

  it("set, change and remove an address", async () => {
    const fixed = () =>
      rig.inspect("{{range .NetworkSettings.Networks}}{{json .IPAMConfig}}{{end}}");
    for (const address of [hostAddress(subnet, 20), hostAddress(subnet, 21)]) {
      await change({ address });
      assert.equal(JSON.parse(await fixed()).IPv4Address, address);
    }
    await undo();
    assert.equal(JSON.parse(await fixed())?.IPv4Address, undefined);
  });

  it("move it between networks", async () => {
    const networks = async () =>
      Object.keys(JSON.parse(await rig.inspect("{{json .NetworkSettings.Networks}}")));
    for (const network of ["bridge", rig.name, "none"]) {
      await change({ network });
      assert.deepEqual(await networks(), [network]);
    }
    await undo();
  });

  it("rename it", async () => {
    const containerName = `${rig.name}-renamed`;
    await change({ containerName });
    assert.equal(await rig.docker("exec", containerName, "cat", "/data/file"), rig.name);
    await undo();
  });

  it("make a job of it", async () => {
    await change({ job: true, command: ["test", "-s", "/data/file"] });
    assert.equal(await rig.inspect("{{.State.Status}} {{.State.ExitCode}}"), "exited 0");
    await undo();
  });

  it("keep the data if removeVolumes is withdrawn before a replacement", async () => {
    await change({ removeVolumes: true });
    await undo();
    await change({ hostname: "other" });
    await rig.hasData();
  });

  it("fail a new container whose image lacks the health check", async () => {
    await assert.rejects(
      rig.up(program({ imageHealthcheck: true, hostname: "checked" })),
      /imageHealthcheck/,
    );
    await undo();
  });
});
