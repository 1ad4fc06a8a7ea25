import assert from "node:assert/strict";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { Stack } from "@pulumi/pulumi/automation/index.js";
import { BridgeNetwork, Container, HitCounter, ServiceImage } from "../../../components/index.ts";
import { run } from "../../../components/internal/util/run.ts";
import { messageOf, naming } from "../../support/assertions.ts";
import { sourceHere } from "../../support/package/examples.ts";
import { plainStack } from "../../support/stacks/inlineStack.ts";
import { acceptOffer } from "../../support/stacks/losses.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { objectsNamedLike, scratchFolder, uniqueName } from "../../support/workshop.ts";

describe("a renamed stack whose program names a volume after the stack", function () {
  this.timeout(300_000);
  let name: string;
  let stack: Stack;
  const ofStack = () => `${name}-${pulumi.getStack()}`;
  const volumes = () => run("docker", ["volume", "ls", "--quiet", "--filter", `name=${name}`]);

  beforeEach(async () => {
    name = uniqueName("test");
    stack = await plainStack("shop", "old", scratchFolder());
  });
  afterEach(async () => {
    await stack.destroy();
    const left = await volumes();
    if (left) await run("docker", ["volume", "rm", ...left.split("\n")]);
    assert.deepEqual(await objectsNamedLike(name), []);
  });

  async function rename(): Promise<void> {
    const { workDir: cwd, envVars: env } = stack.workspace;
    await run("pulumi", ["stack", "rename", "--stack", "old", "new"], { cwd, env });
    stack = await Stack.select("new", stack.workspace);
  }

  const acceptLoss = async () => acceptOffer(stack, await messageOf(stack.preview()));

  it("refuses a Container's new volume, even once the container is gone, until one up has kept the name", async () => {
    const source = await sourceHere("box");
    stack.workspace.program = async () => {
      const image = new ServiceImage("box", { source }).imageId;
      const network = new BridgeNetwork("net", { networkName: ofStack() }).networkName;
      const volume = { name: new pulumi.Config().get("volume") ?? ofStack(), path: "/data" };
      const command = ["sleep", "900"];
      new Container("it", { containerName: name, image, network, volume, command, stayUpSec: 0 });
    };
    await stack.up();
    await run("docker", ["exec", name, "touch", "/data/row"]);
    await rename();
    const refused = naming(`${name}-old`, "discardData");
    await assert.rejects(stack.preview(), refused);
    await run("docker", ["rm", "--force", name]);
    await stack.refresh();
    await assert.rejects(stack.up(), refused);

    await stack.setConfig("volume", { value: `${name}-old` });
    await stack.up();
    assert.equal(await run("docker", ["exec", name, "ls", "/data"]), "row");
    await unchanged({ stack });
    await stack.removeConfig("volume");
    await acceptLoss();
    await stack.up();
    assert.equal(await run("docker", ["exec", name, "ls", "/data"]), "");
  });

  for (const provider of ["the default", "an explicit"]) {
    it(`keeps a HitCounter's volume with a setting, on ${provider} provider`, async () => {
      const sources = { redis: await sourceHere("redis"), web: await sourceHere("web") };
      stack.workspace.program = async () => {
        const opts = provider === "the default" ? {} : { provider: new docker.Provider("own") };
        const redis = new ServiceImage("redis", { source: sources.redis }, opts).imageId;
        const web = new ServiceImage("web", { source: sources.web }, opts).imageId;
        const network = new BridgeNetwork("net", { networkName: ofStack() }, opts).networkName;
        const volume = new pulumi.Config().get("hitsNamesVolume") ?? ofStack();
        const names = { redis: `${ofStack()}-redis`, web: `${ofStack()}-web`, volume };
        new HitCounter("hits", { network, images: { redis, web }, names }, opts);
      };
      const redisOf = (stackName: string, ...words: string[]) =>
        run("docker", ["exec", `${name}-${stackName}-redis`, "redis-cli", ...words]);
      await stack.up();
      await redisOf("old", "set", "row", "6");
      await rename();
      const refused = naming(`${name}-old`, "discardData");
      await assert.rejects(stack.preview(), refused);
      await assert.rejects(stack.up(), refused);
      assert.equal(await volumes(), `${name}-old`);

      await stack.setConfig("hitsNamesVolume", { value: `${name}-old` });
      await stack.up();
      assert.equal(await redisOf("new", "get", "row"), "6");
      await unchanged({ stack });

      await stack.removeConfig("hitsNamesVolume");
      await assert.rejects(stack.up(), refused);
      assert.equal(await redisOf("new", "get", "row"), "6");
      await acceptLoss();
      await stack.preview();
      await stack.up();
      assert.equal(await volumes(), `${name}-new`);
      await stack.destroy();
      assert.equal(await volumes(), "");
    });
  }
});
