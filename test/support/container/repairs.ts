import assert from "node:assert/strict";
import { Container } from "../../../components/container/Container.ts";
import { naming } from "../assertions.ts";
import { workshop } from "../workshop.ts";
import { type EngineKind, IMAGES, makeRig, type Program, type Rig } from "./rig.ts";

/** Defines the tests of a container that has lost its network, has failed to start, or is gone. */
export function describeRepairs(place: EngineKind): void {
  describe(`the repair of a container on a ${place} engine`, function () {
    this.timeout(300_000);
    let rig: Rig;
    before(async () => {
      rig = await makeRig(place);
    });
    after(() => rig.remove());

    describe("on a network that its parent component depends on", () => {
      const program = { network: { subnet: workshop().subnet } };
      before(() => rig.begin({ network: { internal: true } }));

      it("keeps its data when a removed or an added argument replaces the network", async () => {
        await rig.up({ network: {} });
        assert.equal(
          await rig.docker("network", "inspect", "--format", "{{.Internal}}", rig.name),
          "false",
        );
        await rig.up(program);
        await rig.hasData();
      });

      it("is reconnected by a full update, but not by a refresh or an update that skips it", async () => {
        await rig.up(program);
        for (const op of ["create", "update"]) {
          await rig.docker("network", "disconnect", rig.name, rig.name);
          await rig.untouched(async () => {
            await rig.up(program, { exclude: ["**::it*"] });
            await rig.up(program, { target: ["**::other"] });
            await rig.refresh(program);
            assert.deepEqual((await rig.preview(program)).steps, [`${op} it-reconnect`]);
          });
          await rig.up(program);
          assert.equal(await rig.inspect("{{len .NetworkSettings.Networks}}"), "1");
        }
        await rig.unchanged(program);
      });
    });

    describe("whose first start fails", () => {
      before(() => rig.stack.destroy());
      const fromStart = (count: number) => [
        "sh",
        "-c",
        `echo >>/starts; [ $(wc -l </starts) -ge ${count} ] && exec sleep 999`,
      ];

      it("restarts five times, and a dependent container is created only after the last start", async () => {
        const next = {
          containerName: `${rig.name}-next`,
          image: IMAGES[0],
          network: "none",
          stayUpSec: 0,
          removeVolumes: true,
        };
        const beside: Program["beside"] = (it, opts) =>
          new Container("next", next, { ...opts, dependsOn: it });
        await rig.up({ args: { command: fromStart(6), stayUpSec: 3 }, beside });
        assert.equal(await rig.inspect("{{.RestartCount}} {{.State.Status}}"), "5 running");
        const created = await rig.docker("inspect", "--format", "{{.Created}}", next.containerName);
        assert.ok(Date.parse(created) > Date.parse(await rig.inspect("{{.State.StartedAt}}")));
      });

      it("fails the first update, and passes the second update after a restart", async () => {
        const program: Program = { args: { command: fromStart(2), restart: "no", stayUpSec: 3 } };
        await assert.rejects(rig.up(program), /code 1/);
        assert.ok((await rig.preview(program)).steps.includes("create it-restart"));
        await rig.up(program);
        await rig.unchanged(program);
      });
    });

    it("fails updates after `docker rm` until a refresh recreates it, and a container that uses its name is kept", async () => {
      const beside: Program["beside"] = ({ containerName }, opts) => {
        const args = { image: IMAGES[0], network: "none", stayUpSec: 0, removeVolumes: true };
        new Container(
          "user",
          { ...args, containerName: `${rig.name}-user`, environment: { DB: containerName } },
          opts,
        );
      };
      const id = () => rig.docker("inspect", "--format", "{{.Id}}", `${rig.name}-user`);
      await rig.begin({ beside });
      const before = await id();
      await rig.docker("rm", "--force", rig.name);
      assert.deepEqual((await rig.preview({ beside })).steps, ["create it-missing"]);
      await assert.rejects(rig.up({ beside }), naming(rig.name, "--refresh"));
      await rig.up({ beside }, { refresh: true });
      await rig.hasData();
      assert.equal(await id(), before);
    });
  });
}
