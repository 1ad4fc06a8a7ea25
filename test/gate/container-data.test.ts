import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { BridgeNetwork } from "../../components/BridgeNetwork.ts";
import { Container, type ContainerArgs } from "../../components/Container.ts";
import { ServiceImage } from "../../components/ServiceImage.ts";
import { attempt, run } from "../../toolchain/run.ts";
import { messageOf, naming } from "../support/assertions.ts";
import { sourceHere } from "../support/package/examples.ts";
import { asReleased } from "../support/stacks/asReleased.ts";
import { inlineStack } from "../support/stacks/inlineStack.ts";
import { unchanged } from "../support/stacks/previews.ts";
import type { TestStack } from "../support/stacks/stack.ts";
import { leftOf, scratchFolder, uniqueName } from "../support/workshop.ts";

/** Redis saves them only when it is asked to stop, and that takes longer than a kill. */
const KEYS = "200000";

describe("the data of a redis container", function () {
  this.timeout(180_000);
  const name = uniqueName("test");
  const volumes = new Set<string>();
  let stack: TestStack;
  let source: Awaited<ReturnType<typeof sourceHere>>;

  before(async () => {
    source = await sourceHere("redis");
    stack = await inlineStack("data", name, scratchFolder());
  });
  after(async () => {
    await stack.destroy();
    await attempt("docker", ["volume", "rm", "--force", ...volumes]);
    assert.deepEqual(await leftOf(name), []);
  });

  interface Changes extends Partial<ContainerArgs> {
    readonly resource?: string;
    readonly opts?: pulumi.ComponentResourceOptions;
    readonly internal?: boolean;
  }
  const redis =
    (version: number, { resource = "it", opts, internal = false, ...args }: Changes = {}) =>
    async () => {
      const defaults = {
        containerName: name,
        image: new ServiceImage("redis", { source }).imageId,
        network: new BridgeNetwork("net", { networkName: name, internal }).networkName,
        capabilities: ["CHOWN", "DAC_OVERRIDE", "SETGID", "SETUID"],
        healthcheck: "redis-cli ping | grep -q PONG",
        environment: { VERSION: String(version), PASSWORD: pulumi.secret("swordfish") },
        secrets: [{ name: "token", content: "swordfish" }],
      };
      new Container(resource, { ...defaults, ...args }, opts);
    };
  const inspect = (format: string) => run("docker", ["inspect", "--format", format, name]);
  const cli = (...words: string[]) => run("docker", ["exec", name, "redis-cli", ...words]);
  const volume = async () => {
    const mounted = await inspect("{{range .Mounts}}{{.Name}}{{end}}");
    volumes.add(mounted);
    return mounted;
  };
  /** Starts a new container with keys that are only in its memory, and returns its volume. */
  const filled = async (program: () => Promise<unknown>) => {
    await stack.destroy();
    await stack.up({ program: program as () => Promise<void> });
    await cli("eval", `for i = 1, ${KEYS} do redis.call("set", i, i) end`, "0");
    return volume();
  };
  const usersOf = (mounted: string) =>
    run("docker", ["ps", "--all", "--format", "{{.Names}}", "--filter", `volume=${mounted}`]);

  describe("on a named volume", () => {
    const on = (suffix: string) => ({ volume: { name: `${name}-${suffix}`, path: "/data" } });

    it("survives a changed variable", async () => {
      await filled(redis(1, on("a")));
      await stack.up({ program: redis(2, on("a")) });
      assert.deepEqual(
        [await cli("dbsize"), await inspect("{{.Config.Env}}").then((all) => /VERSION=2/.test(all))],
        [KEYS, true],
      );
    });

    it("is named in a warning when the container gets another volume, and stays", async () => {
      const { stdout } = await stack.preview({ program: redis(2, on("b")) });
      naming("warning", `${name}-a`)({ message: stdout });
      await stack.destroy();
      assert.equal(await run("docker", ["volume", "ls", "--quiet", "--filter", `name=${name}-a`]), `${name}-a`);
    });
  });

  describe("on the image's anonymous volume", () => {
    let first: string;
    const kept = async () =>
      assert.deepEqual([await cli("dbsize"), await volume(), await usersOf(first)], [KEYS, first, name]);

    it("survives the update that follows a release, even if that changes a variable", async () => {
      first = await filled(asReleased(redis(1)));
      const id = await inspect("{{.Id}}");
      await stack.preview({ program: redis(2) });
      assert.deepEqual([await inspect("{{.State.Status}}"), await usersOf(first)], ["running", name]);
      await stack.up({ program: redis(2) });
      assert.notEqual(await inspect("{{.Id}}"), id);
      await kept();
      await unchanged({ stack }, { program: redis(2), refresh: true });
    });

    it("survives a new network, with which the old container is removed early", async () => {
      await stack.up({ program: redis(3, { internal: true }) });
      await kept();
    });

    it("survives a new container that exits", async () => {
      await assert.rejects(stack.up({ program: redis(3, { internal: true, command: ["false"] }) }));
      await stack.up({ program: redis(3, { internal: true }) });
      await kept();
    });

    it("survives a new name of the resource, which needs an alias", async () => {
      const renamed = { resource: "renamed", internal: true };
      naming("aliases", '"it"')({ message: await messageOf(stack.up({ program: redis(3, renamed) })) });
      await stack.up({ program: redis(4, { ...renamed, opts: { aliases: [{ name: "it" }] } }) });
      await kept();
    });

    it("stays in its container when a release is followed by no other change", async () => {
      first = await filled(asReleased(redis(1)));
      await stack.refresh();
      const before = await inspect("{{.Id}} {{.State.StartedAt}}");
      await stack.up({ program: redis(1) });
      assert.equal(await inspect("{{.Id}} {{.State.StartedAt}}"), before);
    });

    it("survives an update that fails between the two containers", async () => {
      await assert.rejects(stack.up({ program: redis(1, { image: "NO SUCH IMAGE" }) }));
      await stack.up({ program: redis(1) });
      await kept();
    });

    it("is named in a warning when the container gets a named volume, and stays after a destroy", async () => {
      const { stdout } = await stack.preview({ program: redis(1, { volume: { name: `${name}-c`, path: "/data" } }) });
      naming("warning", first)({ message: stdout });
      await stack.destroy();
      await run("docker", ["volume", "inspect", first]);
    });

    it("is deleted with its container if the program says so", async () => {
      await stack.up({ program: redis(1, { removeVolumes: true }) });
      const own = await volume();
      await stack.destroy();
      assert.equal(await run("docker", ["volume", "ls", "--quiet", "--filter", `name=${own}`]), "");
    });
  });
});
