import assert from "node:assert/strict";
import { Container, type ContainerArgs } from "../../../components/Container.ts";
import { hostAddress } from "../../../components/lib/cidr.ts";
import { naming } from "../assertions.ts";
import { RELEASES } from "../released/releases.ts";
import { workshop } from "../workshop.ts";
import { type EngineKind, IMAGES, makeRig, type Program, type Rig, released } from "./rig.ts";
import { FAILING_INSPECT, retained, version } from "./steps.ts";

/** Arguments that the provider reads back changed. */
const MISREAD: Partial<ContainerArgs> = {
  capabilities: ["SETUID"],
  cpus: 0.55,
  extraHosts: { db: "fd00::1" },
  healthcheck: { tests: ["CMD", "true"], interval: "1000ms" },
  labels: { team: "a" },
  logging: { driver: "json-file", options: { "max-size": "1m" } },
  ports: [{ port: 0, containerPort: 80 }],
  ulimits: [{ name: "nofile", soft: 99, hard: 99 }],
};

/** The releases whose states already protect anonymous volumes. */
const RECORDS_VOLUMES = ["c1602aba"];

/** The first release has no defaults. */
function newNetwork() {
  const { subnet } = workshop();
  return { subnet, gateway: hostAddress(subnet, 1), labels: {} };
}

/** Tests with containers that the code of a release has made. */
export function describeUpgrades(
  place: EngineKind,
  commits = RELEASES.map(({ commit }) => commit),
): void {
  describe(`a container of a release on a ${place} engine`, function () {
    this.timeout(300_000);
    let rig: Rig;
    before(async () => {
      rig = await makeRig(place);
    });
    after(() => rig.remove());
    const refused = (run: Promise<unknown>) =>
      assert.rejects(run, naming(rig.name, "docs/guides/upgrading.md"));

    for (const commit of commits) {
      it(`of ${commit} is kept by the upgrade, and its data by the next replacement`, async () => {
        const program = {
          args: { healthcheck: "true", capabilities: [], labels: {}, hostname: "it" },
          network: newNetwork(),
        };
        const moved = { ...program, network: newNetwork() };
        await rig.begin(version(1, { ...program, components: await released(commit) }));
        await rig.untouched(async () => {
          await rig.refresh();
          if (!RECORDS_VOLUMES.includes(commit)) {
            await refused(rig.up(version(1, moved)));
            await rig.withDocker(FAILING_INSPECT, () =>
              assert.rejects(rig.up(version(2, program)), /engine is busy/),
            );
          }
          await rig.up(version(1, program));
        });
        await rig.unchanged(version(1, program), true);
        await rig.up(version(2, moved));
        await rig.hasData();
      });
    }

    it("of c1602aba loses the stop in its step ready, which then runs neither in the upgrade nor in a removal", async () => {
      const program = { network: newNetwork(), opts: { transforms: [retained] } };
      const storedDeletion = async () => {
        const { deployment } = await rig.stack.exportStack();
        return deployment.resources.find(({ urn }: { urn: string }) => urn.endsWith("::it-ready"))
          .outputs.delete;
      };
      await rig.begin({ ...program, components: await released("c1602aba") });
      assert.ok(await storedDeletion());
      await rig.untouched(async () => {
        assert.deepEqual((await rig.preview(program)).steps, ["update it-ready"]);
        await rig.up(program);
        assert.equal(await storedDeletion(), undefined);
        await rig.up({ network: program.network, instead: () => undefined });
      });
      await rig.docker("rm", "--force", "--volumes", rig.name);
    });

    it("of c1602aba keeps running if the upgrade follows a rename that has failed for lack of an alias", async () => {
      const [components, network] = [await released("c1602aba"), newNetwork()];
      await rig.begin({ network, components });
      await rig.untouched(async () => {
        await assert.rejects(
          rig.up({ network, components, resource: "renamed" }),
          /already in use/,
        );
        await rig.up({ network, resource: "renamed", opts: { aliases: [{ name: "it" }] } });
      });
    });

    it("of 21b81e5 is not stopped by a change that is refused, protected or not targeted", async () => {
      const program = { args: { stayUpSec: 1, capabilities: ["SETUID"] }, opts: { protect: true } };
      await rig.begin(version(1, { ...program, components: await released("21b81e5") }));
      await rig.untouched(async () => {
        await assert.rejects(rig.up(version(2, program)), /protect/);
        await rig.up(version(2, program), { target: ["**::other"] });
        await refused(rig.preview(version(2)));
        await refused(rig.up(version(2)));
        naming(
          "warning",
          "KILL",
        )({ message: (await rig.up(version(1, { args: program.args }))).stdout });
      });
    });

    for (const commit of ["21b81e5", "42bc41b"]) {
      it(`of ${commit} is not removed by the replacement of an upgraded container that it depends on`, async () => {
        const containerName = `${rig.name}-user`;
        const dependent =
          (Kind = Container): Program["beside"] =>
          ({ containerId }, opts) => {
            const args = { containerName, image: rig.image, network: "none", stayUpSec: 0 };
            new Kind("user", { ...args, environment: { OTHER: containerId } }, opts);
          };
        const [components, beside] = [await released(commit), dependent()];
        await rig.begin(version(1, { components, beside: dependent(components.Container) }));
        await rig.docker("exec", containerName, "touch", "/data/own");
        await rig.up(version(1, { beside }), { target: ["**::it", "**::it-*"] });
        await rig.untouched(() =>
          assert.rejects(
            rig.up(version(2, { beside })),
            naming(containerName, "docs/guides/upgrading.md"),
          ),
        );
        for (const number of [1, 2]) await rig.up(version(number, { beside }));
        assert.match(await rig.docker("exec", containerName, "ls", "/data"), /^own$/m);
      });
    }

    it("of 21b81e5 keeps its data through the steps that the manual gives for an unavoidable replacement", async () => {
      await rig.begin(version(1, { components: await released("21b81e5") }));
      await rig.up(version(2), { target: ["**::it-volumes"] });
      for (const verb of ["stop", "rm"]) await rig.docker(verb, rig.name);
      await rig.preview(version(2), { refresh: true });
      await rig.up(version(2), { refresh: true });
      await rig.hasData();
    });

    it("of 42bc41b is kept with every kind of argument, whose removal is noticed during and after the upgrade", async () => {
      await rig.begin({ args: MISREAD, components: await released("42bc41b") });
      const replacedWithout = async (key: keyof ContainerArgs) =>
        assert.ok(
          (await rig.preview({ args: { ...MISREAD, [key]: undefined } })).steps.includes(
            "replace it",
          ),
          key,
        );
      for (const key of ["ports", "healthcheck"] as const) await replacedWithout(key);
      await rig.untouched(() => rig.up({ args: MISREAD }));
      await rig.unchanged({ args: MISREAD }, true);
      await replacedWithout("logging");
    });

    it("of 42bc41b can be replaced by the upgrade", async () => {
      await rig.begin(version(1, { components: await released("42bc41b") }));
      await rig.up({});
      assert.doesNotMatch(await rig.inspect("{{.Config.Env}}"), /VERSION/);
      await rig.hasData();
    });

    it("of 42bc41b gets its data from the holder of a failed update, which is then removed", async () => {
      const components = await released("42bc41b");
      await rig.begin({ components });
      const volume = await rig.inspect("{{range .Mounts}}{{.Name}}{{end}}");
      const users = () =>
        rig.docker("ps", "--all", "--format", "{{.Names}}", "--filter", `volume=${volume}`);
      await assert.rejects(rig.up({ components, args: { image: "NO SUCH IMAGE" } }));
      assert.match(await users(), /^dockernet-volumes-/);
      await rig.refresh();
      await rig.up({});
      await rig.hasData();
      assert.equal(await users(), rig.name);
      await rig.unchanged({});
    });

    it("of 42bc41b that is gone with its image does not start empty", async () => {
      await rig.docker("tag", IMAGES[0], rig.name);
      await rig.begin({ args: { image: rig.name }, components: await released("42bc41b") });
      const name = await rig.inspect("{{range .Mounts}}{{.Name}}{{end}}");
      await rig.docker("rm", "--force", rig.name);
      await rig.docker("image", "rm", rig.name);
      await assert.rejects(rig.up({}), naming("dangling", "pulumi refresh"));
      await rig.refresh();
      await rig.up({ args: { volume: { name, path: "/data" } } });
      await rig.hasData();
    });

    it("of 42bc41b that is gone does not start empty, until its volume is named", async () => {
      await rig.begin({ components: await released("42bc41b") });
      const name = await rig.inspect("{{range .Mounts}}{{.Name}}{{end}}");
      await rig.docker("rm", "--force", rig.name);
      const refusal = await rig.up(version(2)).then(
        () => assert.fail("not refused"),
        (error: Error) => error,
      );
      naming("/data", "dangling")(refusal);
      assert.doesNotMatch(refusal.message, /serializing/);
      await rig.up({ args: { volume: { name, path: "/data" } } });
      await rig.hasData();
    });
  });
}
