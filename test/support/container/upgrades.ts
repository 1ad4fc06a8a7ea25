import assert from "node:assert/strict";
import { Container, type ContainerArgs } from "../../../components/container/Container.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { naming } from "../assertions.ts";
import { RELEASES } from "../released/releases.ts";
import { workshop } from "../workshop.ts";
import { type EngineKind, IMAGES, makeRig, type Program, type Rig, released } from "./rig.ts";
import { FAILING_INSPECT, retained, version } from "./steps.ts";

/** Container arguments that the Docker provider reads back from the engine in a different form. */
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

/**
 * The releases that record a container's anonymous volumes in the Pulumi state, which protects the
 * volumes when the container is replaced.
 */
const RECORDS_VOLUMES = ["c1602aba", "dbe16987", "e43d33a3", "e13297f7", "460204e7", "883979ca"];

/**
 * Returns the arguments for a network on a new subnet. The gateway and the labels are explicit,
 * because the first release has no defaults for these arguments.
 */
function newNetwork() {
  const { subnet } = workshop();
  return { subnet, gateway: hostAddress(subnet, 1), labels: {} };
}

/**
 * Defines the tests that create a container with a released version of the components, and then
 * update the container with this checkout.
 */
export function describeUpgrades(
  place: EngineKind,
  commits = RELEASES.map(({ commit }) => commit),
): void {
  describe(`upgrading a container that a release created on a ${place} engine`, function () {
    this.timeout(300_000);
    let rig: Rig;
    before(async () => {
      rig = await makeRig(place);
    });
    after(() => rig.remove());
    const refused = (run: Promise<unknown>) =>
      assert.rejects(run, naming(rig.name, "docs/guides/upgrading-old-releases.md"));

    for (const commit of commits) {
      it(`from ${commit} keeps the container, and the next replacement keeps the data`, async () => {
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

    it("from c1602aba drops the readiness step's delete command, so neither the upgrade nor a retained removal stops the container", async () => {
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

    it("from c1602aba keeps the container running after a rename that failed for lack of an alias", async () => {
      const components = await released("c1602aba");
      const network = newNetwork();
      await rig.begin({ network, components });
      await rig.untouched(async () => {
        await assert.rejects(
          rig.up({ network, components, resource: "renamed" }),
          /already in use/,
        );
        await rig.up({ network, resource: "renamed", opts: { aliases: [{ name: "it" }] } });
      });
    });

    it("from 21b81e5 does not stop the container for a change that is refused, protected or not targeted", async () => {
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
      it(`from ${commit} refuses to replace the container while a dependent container is not upgraded yet`, async () => {
        const containerName = `${rig.name}-user`;
        const dependent =
          (Kind = Container): Program["beside"] =>
          ({ containerId }, opts) => {
            const args = { containerName, image: rig.image, network: "none", stayUpSec: 0 };
            new Kind("user", { ...args, environment: { OTHER: containerId } }, opts);
          };
        const components = await released(commit);
        const beside = dependent();
        await rig.begin(version(1, { components, beside: dependent(components.Container) }));
        await rig.docker("exec", containerName, "touch", "/data/own");
        await rig.up(version(1, { beside }), { target: ["**::it", "**::it-*"] });
        await rig.untouched(() =>
          assert.rejects(
            rig.up(version(2, { beside })),
            naming(containerName, "docs/guides/upgrading-old-releases.md"),
          ),
        );
        for (const number of [1, 2]) await rig.up(version(number, { beside }));
        assert.match(await rig.docker("exec", containerName, "ls", "/data"), /^own$/m);
      });
    }

    it("from 21b81e5 keeps the data if the user follows the manual's steps for an unavoidable replacement", async () => {
      await rig.begin(version(1, { components: await released("21b81e5") }));
      await rig.up(version(2), { target: ["**::it-volumes"] });
      for (const verb of ["stop", "rm"]) await rig.docker(verb, rig.name);
      await rig.preview(version(2), { refresh: true });
      await rig.up(version(2), { refresh: true });
      await rig.hasData();
    });

    it("from 42bc41b keeps a container with arguments that the provider reads back differently, but detects a removed argument", async () => {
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

    it("from 42bc41b can replace the container in the same update, and keeps the data", async () => {
      await rig.begin(version(1, { components: await released("42bc41b") }));
      await rig.up({});
      assert.doesNotMatch(await rig.inspect("{{.Config.Env}}"), /VERSION/);
      await rig.hasData();
    });

    it("from 42bc41b takes the volume from the holder container that a failed update left, and removes the holder", async () => {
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

    it("from 42bc41b refuses to start with an empty volume if the container and its image were removed", async () => {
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

    it("from 42bc41b refuses to recreate a removed container until the program names the old volume", async () => {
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
