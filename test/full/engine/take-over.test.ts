import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { Container } from "../../../components/container/Container.ts";
import { CONTAINER_TYPE } from "../../../components/container/declare/context.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import {
  BridgeNetwork,
  type BridgeNetworkArgs,
} from "../../../components/network/BridgeNetwork.ts";
import { NETWORK_TYPE } from "../../../components/network/docker/declareNetwork.ts";
import { MacvlanNetwork } from "../../../components/network/MacvlanNetwork.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { messageOf, naming } from "../../support/assertions.ts";
import { IMAGES, makeRig, type Program, type Rig } from "../../support/container/rig.ts";
import { addOptionsToType } from "../../support/container/steps.ts";
import { writeProject } from "../../support/package/installed.ts";
import { conclusivePreview } from "../../support/stacks/previews.ts";
import { objectsNamedLike, workshop } from "../../support/workshop.ts";

const GUIDE = "docs/guides/existing-containers.md";

describe("taking over an existing container or network", function () {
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
  const toRoot = addOptionsToType(CONTAINER_TYPE, {
    aliases: [{ parent: pulumi.rootStackResource }],
  });

  /**
   * Runs the two updates of a take-over: the first adopts the container, and the second replaces
   * the container. The file /data/saved proves that the old container was stopped gracefully, not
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

  describe("from a plain docker.Container resource", () => {
    it("keeps the anonymous volume when the component has an alias for the old type", async () => {
      await rig.begin(plain());
      await takesOver({ opts: byType });
    });

    it("keeps the anonymous volume when a transformation adds the alias and both the resource and the container are renamed", async () => {
      await rig.begin(plain({}, "old"));
      await rig.docker("rename", rig.name, `${rig.name}-old`);
      await rig.refresh();
      const aliases = [{ name: "old", parent: pulumi.rootStackResource }];
      const program = {
        opts: { transformations: [addOptionsToType(CONTAINER_TYPE, { aliases })] },
      };
      await rig.up(program);
      await rig.up(program);
      await rig.hasData();
    });

    it("keeps the anonymous volume when the alias is the type of the user's own parent component", async () => {
      await rig.begin({
        instead: ({ containerName, image }) => {
          const parent = new pulumi.ComponentResource("test:index:Database", "it");
          new docker.Container("it", { name: containerName, image }, { parent });
        },
      });
      await takesOver({ opts: { aliases: [{ type: "test:index:Database" }] } });
    });

    it("is refused without an alias or with an alias from a transform, and succeeds with the alias that the error shows", async () => {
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

    it("is refused if the same update would replace the container's network, and succeeds otherwise", async () => {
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

  describe("from a container that `docker run` created", () => {
    async function runByHand(...options: string[]): Promise<string> {
      await rig.stack.destroy();
      const id = await rig.docker("run", "--detach", "--name", rig.name, ...options, rig.image);
      await rig.docker("exec", rig.name, "sh", "-c", `echo ${rig.name} >/data/file`);
      return id;
    }

    it("keeps the anonymous volume when the container is adopted with the `import` option", async () => {
      const id = await runByHand();
      await takesOver(
        { opts: { transformations: [addOptionsToType(CONTAINER_TYPE, { import: id })] } },
        {},
      );
    });

    it("refuses the second update until the program mounts the named volume as the error shows", async () => {
      const id = await runByHand("--volume", `${rig.name}:/data`);
      await rig.up({
        opts: { transformations: [addOptionsToType(CONTAINER_TYPE, { import: id })] },
      });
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

  describe("with BridgeNetwork", () => {
    const { subnet } = workshop();
    const networkId = () => rig.docker("network", "inspect", "--format", "{{.Id}}", rig.name);
    const component = (
      args: Partial<BridgeNetworkArgs>,
      opts?: pulumi.ComponentResourceOptions,
    ): Program => ({
      instead: () => new BridgeNetwork("net", { networkName: rig.name, subnet, ...args }, opts),
    });

    it("imports a network that was created with only --subnet, and replaces the network only for a non-default gateway", async () => {
      await rig.stack.destroy();
      const id = await rig.docker("network", "create", "--subnet", subnet, rig.name);
      await rig.up(
        component({}, { transformations: [addOptionsToType(NETWORK_TYPE, { import: id })] }),
      );
      for (const refresh of [false, true]) await rig.unchanged(component({}), refresh);
      await rig.unchanged(component({ gateway: hostAddress(subnet, 1) }));
      assert.equal(await networkId(), id);
      assert.deepEqual((await rig.preview(component({ gateway: hostAddress(subnet, 9) }))).steps, [
        "replace net",
      ]);
    });

    it("refuses a new macvlan without ipRange, and keeps an existing macvlan without a range", async () => {
      await rig.stack.destroy();
      const parent = `mv${process.pid}`;
      const macvlan = (opts?: pulumi.ComponentResourceOptions): Program => ({
        instead: () => new MacvlanNetwork("net", { networkName: rig.name, subnet, parent }, opts),
      });
      await assert.rejects(rig.preview(macvlan()), naming("ipRange"));
      await run("ip", ["link", "add", parent, "type", "bridge"]);
      try {
        const options = ["-o", `parent=${parent}`, "-o", "macvlan_mode=bridge", "--subnet", subnet];
        const id = await rig.docker("network", "create", "-d", "macvlan", ...options, rig.name);
        await rig.up(
          macvlan({ transformations: [addOptionsToType(NETWORK_TYPE, { import: id })] }),
        );
        await rig.unchanged(macvlan());
        assert.equal(await networkId(), id);
        await rig.stack.destroy();
      } finally {
        await run("ip", ["link", "delete", parent]);
      }
    });

    it("still replaces a newly created network together with the resource that supplies its subnet", async () => {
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

    it("adopts a plain docker.Network that has the same settings, and refuses one whose settings differ", async () => {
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

  it("keeps the network and the data when the commands and the program of the guide are followed", async () => {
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
      await conclusivePreview(() => shell("pulumi preview --expect-no-changes"));
      await shell("pulumi destroy --yes --skip-preview");
      assert.deepEqual(await objectsNamedLike(name), []);
    } finally {
      await shell(
        `docker rm --force ${name}-db; docker network rm ${name} || :; docker volume rm ${volume}`,
      );
    }
  });
});
