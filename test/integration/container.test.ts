import assert from "node:assert/strict";
import { BridgeNetwork } from "../../components/BridgeNetwork.ts";
import { Container, type ContainerArgs } from "../../components/Container.ts";
import { HitCounter } from "../../components/HitCounter.ts";
import { ServiceImage } from "../../components/ServiceImage.ts";
import { run } from "../../toolchain/run.ts";
import { sourceHere } from "../examples.ts";
import { inlineStack } from "../inlineStack.ts";
import type { TestStack } from "../stack.ts";
import { leftOf, scratchFolder, uniqueName } from "../workshop.ts";

describe("a container of one's own", function () {
  this.timeout(180_000);
  const name = uniqueName("test");
  const work = scratchFolder();
  let stack: TestStack;
  let images: Record<"box" | "nginx", Awaited<ReturnType<typeof sourceHere>>>;

  before(async () => {
    images = { box: await sourceHere("box"), nginx: await sourceHere("nginx") };
    stack = await inlineStack("container", name, work);
  });
  after(async () => {
    await stack.destroy();
    assert.deepEqual(await leftOf(name), []);
  });

  /** A program with one container. */
  const single = (image: keyof typeof images, args: Partial<ContainerArgs>) => async () => {
    const { imageId } = new ServiceImage(image, { source: images[image] });
    const made = new Container("it", { containerName: name, image: imageId, network: "none", ...args });
    return { id: made.containerId };
  };
  const dead: readonly (readonly [
    what: string,
    image: keyof typeof images,
    args: Partial<ContainerArgs>,
    said: RegExp,
  ])[] = [
    ["a command that fails at once", "box", { command: ["sh", "-c", "echo no luck; false"] }, /no luck/],
    ["nginx without its capabilities", "nginx", {}, /Operation not permitted/],
    ["a job that fails", "box", { job: true, command: ["sh", "-c", "echo no luck; exit 3"] }, /code 3(.|\n)*no luck/],
  ];
  for (const [what, image, args, said] of dead) {
    it(`fails the up and the next one for ${what}, with its last output`, async () => {
      const program = single(image, { ...args, healthTimeoutSec: 8 });
      await assert.rejects(stack.up({ program }), said);
      await assert.rejects(stack.up({ program }), said);
    });
  }

  describe("a HitCounter", () => {
    const names = { redis: `${name}-redis`, web: `${name}-web`, volume: name };
    const hit = () => run("docker", ["exec", names.redis, "redis-cli", "incr", "hits"]);
    const labelled = (team: string) => async () => {
      const network = new BridgeNetwork("net", { networkName: name }).networkName;
      const image = async (service: "redis" | "web") =>
        new ServiceImage(service, { source: await sourceHere(service) });
      const images = { redis: (await image("redis")).imageId, web: (await image("web")).imageId };
      new HitCounter("hits", { network, images, names, labels: { team } });
    };

    it("refuses an existing volume, with or without a mark, which a destroy then leaves", async () => {
      for (const labels of [[], ["--label", "dockernet.project=container", "--label", "dockernet.stack=other"]]) {
        await run("docker", ["volume", "create", ...labels, name]);
        await assert.rejects(stack.up({ program: labelled("1") }), new RegExp(`docker volume rm ${name}`));
        await stack.destroy();
        assert.equal(await run("docker", ["volume", "rm", name]), name);
      }
    });

    it("keeps its hits when it gets other labels", async () => {
      for (const count of ["1", "2"]) {
        await stack.up({ program: labelled(count) });
        assert.equal(await hit(), count);
      }
    });

    it("keeps them when its look at the volume is repeated", async () => {
      await stack.up({ program: labelled("2"), replace: ["**::hits-hits-free"] });
      assert.equal(await hit(), "3");
    });
  });
});
