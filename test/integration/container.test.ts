import assert from "node:assert/strict";
import { BridgeNetwork } from "../../components/BridgeNetwork.ts";
import { Container, type ContainerArgs } from "../../components/Container.ts";
import { HitCounter } from "../../components/HitCounter.ts";
import { ServiceImage } from "../../components/ServiceImage.ts";
import { run } from "../../toolchain/run.ts";
import { sourceHere } from "../examples.ts";
import { inlineStack } from "../inlineStack.ts";
import type { TestStack } from "../stack.ts";
import { scratchFolder, uniqueName } from "../workshop.ts";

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
    assert.equal(await run("docker", ["ps", "--all", "--quiet", "--filter", `name=${name}`]), "");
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

  it("keeps the hits of a HitCounter that gets other labels", async () => {
    const [redis, web] = [await sourceHere("redis"), await sourceHere("web")];
    const names = { redis: `${name}-redis`, web: `${name}-web`, volume: name };
    const labelled = (team: string) => async () => {
      const network = new BridgeNetwork("net", { networkName: name }).networkName;
      const images = {
        redis: new ServiceImage("redis", { source: redis }).imageId,
        web: new ServiceImage("web", { source: web }).imageId,
      };
      new HitCounter("hits", { network, images, names, labels: { team } });
    };
    for (const count of ["1", "2"]) {
      await stack.up({ program: labelled(count) });
      assert.equal(await run("docker", ["exec", names.redis, "redis-cli", "incr", "hits"]), count);
    }
  });
});
