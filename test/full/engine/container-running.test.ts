import assert from "node:assert/strict";
import { Container } from "../../../components/container/Container.ts";
import { IMAGES, makeRig, type Program, type Rig, released } from "../../support/container/rig.ts";
import { retained, version } from "../../support/container/steps.ts";

describe("a container on a user-defined network keeps running", function () {
  this.timeout(300_000);
  const network = {};
  let rig: Rig;
  before(async () => {
    rig = await makeRig("local");
  });
  after(() => rig.remove());

  it("when renaming its Pulumi resource fails without an alias and then succeeds with an alias", async () => {
    await rig.begin({ network });
    const renamed = { network, resource: "store", opts: { aliases: [{ name: "it" }] } };
    await rig.untouched(async () => {
      await assert.rejects(rig.up({ network, resource: "store" }), /aliases/);
      await rig.up(renamed);
    });
    await rig.unchanged(renamed);
    await rig.up(version(1, renamed));
    await rig.hasData();
  });

  it("when it is excluded from a destroy", async () => {
    await rig.begin({ network });
    await rig.untouched(async () => {
      await rig.stack.destroy({ exclude: ["**/container:Container::it"] });
      await rig.up({ network });
    });
  });

  it("when its component is removed from the program after a transform has set retainOnDelete", async () => {
    await rig.begin({ network, opts: { transforms: [retained] } });
    await rig.untouched(() => rig.up({ network, instead: () => undefined }));
    await rig.docker("rm", "--force", "--volumes", rig.name);
  });

  for (const madeBy of ["this code", "c1602aba"]) {
    it(`when its dependency fails in \`up --continue-on-error\`, after ${madeBy} created both containers and a normal update followed`, async () => {
      const withDatabase = (image: string, VERSION: string, Kind = Container): Program => ({
        network,
        instead: (defaults) => {
          const db = new Kind("db", { ...defaults, containerName: `${rig.name}-db`, image });
          new Kind("it", { ...defaults, environment: { VERSION } }, { dependsOn: db });
        },
      });
      const components = madeBy === "this code" ? undefined : await released(madeBy);
      await rig.begin({ ...withDatabase(IMAGES[0], "1", components?.Container), components });
      await rig.untouched(async () => {
        await rig.up(withDatabase(IMAGES[0], "1"));
        const mistyped = withDatabase("NO SUCH IMAGE", "2");
        await assert.rejects(rig.up(mistyped, { continueOnError: true }), /NO SUCH IMAGE/);
        await rig.up(withDatabase(IMAGES[0], "1"));
      });
      await rig.unchanged(withDatabase(IMAGES[0], "1"));
    });
  }
});

describe("a container that was stopped by hand", function () {
  this.timeout(300_000);
  let rig: Rig;
  before(async () => {
    rig = await makeRig("local");
  });
  after(() => rig.remove());

  for (const command of ["stop", "kill", "pause"]) {
    it(`is listed in the preview after docker ${command}, and runs again after one update`, async () => {
      const program = { args: { stayUpSec: 1 } };
      await rig.begin(program);
      await rig.docker(command, rig.name);
      await rig.untouched(async () => {
        assert.ok((await rig.preview(program)).steps.includes("create it-restart"));
      });
      await rig.up(program);
      assert.equal(await rig.inspect("{{.State.Status}}"), "running");
      await rig.hasData();
      await rig.unchanged(program);
    });
  }
});
