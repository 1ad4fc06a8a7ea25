import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { BridgeNetwork, type BridgeNetworkArgs } from "../../../components/BridgeNetwork.ts";
import { Container } from "../../../components/Container.ts";
import { CONTAINER_TYPE } from "../../../components/container/context.ts";
import { hostAddress } from "../../../components/lib/cidr.ts";
import { run } from "../../../components/lib/util/run.ts";
import { NETWORK_TYPE } from "../../../components/network/declareNetwork.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { messageOf, naming } from "../../support/assertions.ts";
import { IMAGES, makeRig, type Program, type Rig } from "../../support/container/rig.ts";
import { adding } from "../../support/container/steps.ts";
import { writeProject } from "../../support/package/installed.ts";
import { conclusive } from "../../support/stacks/previews.ts";
import { leftOf, workshop } from "../../support/workshop.ts";

const GUIDE = "docs/guides/existing-containers.md";

describe("the take-over", function () {
  this.timeout(300_000);
  let rig: Rig;
  before(async () => {
    rig = await makeRig("local");
  });
  after(() => rig.remove());

  const plain = (args: Partial<docker.ContainerArgs> = {}, resource = "it"): Program => ({
    instead: ({ containerName, image }) =>
      new docker.Container(resource, { name: containerName, image, ...args }),
  });
  const byType = { aliases: [{ type: CONTAINER_TYPE }] };
  const toRoot = adding(CONTAINER_TYPE, { aliases: [{ parent: pulumi.rootStackResource }] });

  /**
   * Runs the two updates. The file /data/saved proves that the old container was stopped, not
   * killed.
   */
  async function takesOver(first: Program, second = first): Promise<void> {
    await rig.untouched(async () => {
      naming("warning", GUIDE)(await rig.preview(first));
      await rig.up(first);
    });
    assert.ok((await rig.preview(second)).steps.includes("replace it"));
    await rig.up(second);
    await rig.hasData();
    assert.equal(await rig.docker("exec", rig.name, "cat", "/data/saved"), "saved");
    assert.equal(await rig.inspect("{{.HostConfig.Init}} {{.HostConfig.CapDrop}}"), "true [ALL]");
    await rig.unchanged({ ...second, opts: undefined });
  }

  describe("of a plain docker.Container keeps its anonymous volume", () => {
    it("with an alias of the component", async () => {
      await rig.begin(plain());
      await takesOver({ opts: byType });
    });

    it("with an alias that a transformation adds, although both names change", async () => {
      await rig.begin(plain({}, "old"));
      await rig.docker("rename", rig.name, `${rig.name}-old`);
      await rig.refresh();
      const aliases = [{ name: "old", parent: pulumi.rootStackResource }];
      const program = { opts: { transformations: [adding(CONTAINER_TYPE, { aliases })] } };
      await rig.up(program);
      await rig.up(program);
      await rig.hasData();
    });

    it("below a component of the user's own, whose type is the alias", async () => {
      await rig.begin({
        instead: ({ containerName, image }) => {
          const parent = new pulumi.ComponentResource("test:index:Database", "it");
          new docker.Container("it", { name: containerName, image }, { parent });
        },
      });
      await takesOver({ opts: { aliases: [{ type: "test:index:Database" }] } });
    });

    it("with the alias that the refusal shows, if there was none or only a transform had it", async () => {
      await rig.begin(plain());
      let refusal = "";
      await rig.untouched(async () => {
        await assert.rejects(rig.preview({}), naming(GUIDE));
        const otherName = { args: { containerName: `${rig.name}-new` } };
        await assert.rejects(rig.up(otherName), naming(GUIDE));
        await assert.rejects(
          rig.up({ ...otherName, opts: { transforms: [toRoot] } }),
          naming(GUIDE),
        );
        refusal = await messageOf(rig.up({}));
      });
      const [, aliases = ""] = /aliases: (\[".*?"\])/.exec(refusal) ?? [];
      await takesOver({ opts: { aliases: JSON.parse(aliases) } });
    });

    it("by refusing to replace its network in the same update", async () => {
      await rig.begin({
        network: {},
        instead: ({ containerName, image, network }) =>
          new docker.Container("it", {
            name: containerName,
            image,
            networksAdvanced: [{ name: network }],
          }),
      });
      const opts = { aliases: [{ type: CONTAINER_TYPE, parent: pulumi.rootStackResource }] };
      await assert.rejects(
        rig.preview({ network: { internal: true }, opts }),
        naming(rig.name, GUIDE),
      );
      await takesOver({ network: {}, opts });
    });
  });

  describe("of a container of docker run", () => {
    async function runByHand(...options: string[]): Promise<string> {
      await rig.stack.destroy();
      const id = await rig.docker("run", "--detach", "--name", rig.name, ...options, rig.image);
      await rig.docker("exec", rig.name, "sh", "-c", `echo ${rig.name} >/data/file`);
      return id;
    }

    it("keeps its anonymous volume with the option import", async () => {
      const id = await runByHand();
      await takesOver({ opts: { transformations: [adding(CONTAINER_TYPE, { import: id })] } }, {});
    });

    it("is not completed until the program has its named volume, as the refusal shows it", async () => {
      const id = await runByHand("--volume", `${rig.name}:/data`);
      await rig.up({ opts: { transformations: [adding(CONTAINER_TYPE, { import: id })] } });
      let refusal = "";
      await rig.untouched(async () => {
        refusal = await messageOf(rig.up({}));
      });
      const [mount = ""] = /\{"type".*?\}/.exec(refusal) ?? [];
      await rig.up({ args: { mounts: [JSON.parse(mount)] } });
      await rig.hasData();
      await rig.stack.destroy();
      await rig.docker("volume", "rm", rig.name);
    });
  });

  describe("of a network", () => {
    const { subnet } = workshop();
    const networkId = () => rig.docker("network", "inspect", "--format", "{{.Id}}", rig.name);
    const component = (
      args: Partial<BridgeNetworkArgs>,
      opts?: pulumi.ComponentResourceOptions,
    ): Program => ({
      instead: () => new BridgeNetwork("net", { networkName: rig.name, subnet, ...args }, opts),
    });

    it("that was made with --subnet alone works with the option import, and a later gateway replaces it", async () => {
      await rig.stack.destroy();
      const id = await rig.docker("network", "create", "--subnet", subnet, rig.name);
      await rig.up(component({}, { transformations: [adding(NETWORK_TYPE, { import: id })] }));
      for (const refresh of [false, true]) await rig.unchanged(component({}), refresh);
      await rig.unchanged(component({ gateway: hostAddress(subnet, 1) }));
      assert.equal(await networkId(), id);
      assert.deepEqual((await rig.preview(component({ gateway: hostAddress(subnet, 9) }))).steps, [
        "replace net",
      ]);
    });

    it("leaves a new network to be replaced together with the resource that supplies its subnet", async () => {
      const supplied = (block: string): Program => ({
        instead: ({ containerName, image }) => {
          const supplier = new local.Command(
            "subnet",
            { create: `echo ${block}`, triggers: [block] },
            { deleteBeforeReplace: true },
          );
          const network = new BridgeNetwork("net", {
            networkName: rig.name,
            subnet: supplier.stdout,
          }).networkName;
          new Container("it", { containerName, image, network, stayUpSec: 0 });
        },
      });
      const other = workshop().subnet;
      await rig.begin(supplied(subnet));
      await rig.up(supplied(other));
      const pool = await rig.docker(
        "network",
        "inspect",
        "--format",
        "{{range .IPAM.Config}}{{.Gateway}}{{end}}",
        rig.name,
      );
      assert.equal(pool, hostAddress(other, 1));
      await rig.hasData();
    });

    it("of the plain provider works with its options, and is refused with other settings", async () => {
      await rig.stack.destroy();
      const options = { "com.docker.network.driver.mtu": "1400" };
      await rig.up({
        instead: () =>
          new docker.Network("net", { name: rig.name, options, ipamConfigs: [{ subnet }] }),
      });
      const id = await networkId();
      const opts = { aliases: [{ type: NETWORK_TYPE }] };
      const differing = component({ options, internal: true }, opts);
      await assert.rejects(rig.preview(differing), naming(rig.name, GUIDE));
      await assert.rejects(rig.up(differing), /already exists/);
      await rig.up(component({ options }, opts));
      await rig.unchanged(component({ options }), true);
      assert.equal(await networkId(), id);
      const smaller = { "com.docker.network.driver.mtu": "1300" };
      assert.deepEqual((await rig.preview(component({ options: smaller }))).steps, ["replace net"]);
    });
  });

  it("works with the commands and the program of the guide", async () => {
    const { name, subnet, work } = workshop("guide");
    const page = readFileSync(join(PROJECT, GUIDE), "utf8")
      .replaceAll("shop", name)
      .replaceAll("172.30.9.0/24", subnet)
      .replaceAll("redis:7.2-alpine", IMAGES[0])
      .replace('"dockernet"', JSON.stringify(join(PROJECT, "components/index.ts")));
    const [made = "", imports = "", program = "", updates = ""] = [
      ...page.matchAll(/^```\w+\n(.*?)^```$/gms),
    ].map(([, code]) => code);
    const env = { PULUMI_BACKEND_URL: `file://${work}`, PULUMI_CONFIG_PASSPHRASE: "test" };
    const shell = (commands: string) => run("sh", ["-euc", commands], { cwd: work, env });
    writeProject(work, "index.ts");
    writeFileSync(join(work, "package.json"), JSON.stringify({ type: "module" }));
    mkdirSync(join(work, "node_modules"));
    symlinkSync(join(PROJECT, "node_modules/@pulumi"), join(work, "node_modules/@pulumi"));
    writeFileSync(join(work, "index.ts"), "");

    const before = await shell(`pulumi stack init dev >&2; ${made}`);
    const volume = await shell(
      `docker inspect --format '{{range .Mounts}}{{.Name}}{{end}}' ${name}-db`,
    );
    try {
      await shell(`docker exec ${name}-db sh -c 'echo kept >/data/file'; ${imports}`);
      writeFileSync(join(work, "index.ts"), program);
      await shell(updates);
      const [networkId, containerId] = before.split("\n");
      assert.equal(await shell(`docker network inspect --format '{{.Id}}' ${name}`), networkId);
      assert.notEqual(await shell(`docker inspect --format '{{.Id}}' ${name}-db`), containerId);
      assert.equal(await shell(`docker exec ${name}-db cat /data/file`), "kept");
      await conclusive(() => shell("pulumi preview --expect-no-changes"));
      await shell("pulumi destroy --yes --skip-preview");
      assert.deepEqual(await leftOf(name), []);
    } finally {
      await shell(
        `docker rm --force ${name}-db; docker network rm ${name} || :; docker volume rm ${volume}`,
      );
    }
  });
});
