import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as docker from "@pulumi/docker";
import { Container, type ContainerArgs } from "../../../components/container/Container.ts";
import { HitCounter } from "../../../components/container/HitCounter.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { defaultPort } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { eventually } from "../../support/assertions.ts";
import { sourceHere } from "../../support/package/examples.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { objectsNamedLike, scratchFolder, uniqueName } from "../../support/workshop.ts";

describe("the Container component", function () {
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
    assert.deepEqual(await objectsNamedLike(name), []);
  });

  /** Returns a Pulumi program that declares a single container. */
  const single = (image: keyof typeof images, args: Partial<ContainerArgs>) => async () => {
    const { imageId } = new ServiceImage(image, { source: images[image] });
    const made = new Container("it", {
      containerName: name,
      image: imageId,
      network: "none",
      ...args,
    });
    return { id: made.containerId, address: made.address, ports: made.hostPorts };
  };
  const dead: readonly (readonly [
    what: string,
    image: keyof typeof images,
    args: Partial<ContainerArgs>,
    said: RegExp,
  ])[] = [
    [
      "a command that fails at once",
      "box",
      { command: ["sh", "-c", "echo no luck; false"] },
      /no luck/,
    ],
    [
      "a failing command whose line lengths break the provider's getLogs",
      "box",
      {
        command: ["sh", "-c", "printf '%09d\\n%0199d\\n%0265d\\n\\033[31mno luck\\n' 1 2 3; false"],
      },
      /^\s*0{8}1\n\s*0{198}2\n\s*0{264}3\n.*no luck$/m,
    ],
    ["nginx without its capabilities", "nginx", {}, /Operation not permitted.*`capabilities`/s],
    [
      "a health check that fails",
      "box",
      {
        command: ["sh", "-c", "echo started; sleep 99"],
        healthcheck: "echo not yet; false",
        healthTimeoutSec: 5,
      },
      /started.*not yet/s,
    ],
    [
      "a job that fails",
      "box",
      { job: true, command: ["sh", "-c", "echo no luck; exit 3"] },
      /code 3(.|\n)*no luck/,
    ],
  ];
  for (const [what, image, args, said] of dead) {
    it(`fails two updates in a row for ${what}, and shows the container's last output`, async () => {
      const program = single(image, { healthTimeoutSec: 4, ...args });
      await assert.rejects(stack.up({ program }), said);
      await assert.rejects(stack.up({ program }), said);
    });
  }

  const boxBase = () =>
    ("base" in images.box && images.box.base) || assert.fail("the image is built");
  const inspect = (format: string) => run("docker", ["inspect", "--format", format, name]);

  it("shows no diff for whole or fractional `cpus`, or for a health check on an image with a start period", async () => {
    const context = scratchFolder();
    writeFileSync(
      join(context, "Dockerfile"),
      "ARG BASE\nFROM $BASE\nHEALTHCHECK --start-period=90s CMD false\n",
    );
    const base = boxBase();
    const program = (healthcheck: string, cpus: number) => async () => {
      const image = new ServiceImage("patient", { source: { repository: name, context, base } })
        .imageId;
      const command = ["sleep", "1000"];
      new Container("it", {
        containerName: name,
        image,
        network: "none",
        command,
        healthcheck,
        cpus,
      });
    };
    try {
      await stack.up({ program: program("true", 1) });
      for (const refresh of [false, true])
        await unchanged({ stack }, { program: program("true", 1), refresh });
      await stack.up({ program: program("exit 0", 1) });
      assert.match(await inspect("{{.Config.Healthcheck.Test}}"), /exit 0/);
      await stack.up({ program: program("exit 0", 0.05) });
      assert.equal(await inspect("{{.HostConfig.NanoCpus}}"), "50000000");
      await unchanged({ stack }, { program: program("exit 0", 0.05) });
    } finally {
      await stack.destroy();
      await runOrUndefined("sh", [
        "-c",
        'docker image rm $(docker image ls --format "$0:{{.Tag}}" "$0")',
        name,
      ]);
    }
  });

  it("moves the container between Docker's built-in networks bridge and none", async () => {
    for (const network of ["bridge", "none"]) {
      await stack.up({ program: single("box", { network, stayUpSec: 0 }) });
      assert.equal(await inspect("{{.HostConfig.NetworkMode}}"), network);
    }
  });

  describe("with a published port", () => {
    const port = defaultPort({ project: "container", stack: name }, 0);
    const publishing = (at: number | undefined, more: Partial<ContainerArgs> = {}) =>
      single("box", {
        network: "bridge",
        stayUpSec: 0,
        ...(at && { publish: { port: at, containerPort: 80 } }),
        ...more,
      });
    const published = () =>
      inspect("{{range .HostConfig.PortBindings}}{{(index . 0).HostPort}} {{end}}");
    const stopAndStart = async (program: ReturnType<typeof single>) => {
      await run("docker", ["stop", name]);
      await stack.up({ program, refresh: true });
    };

    it("restarts a stopped container with its files and port, reports its address, and then shows no diff", async () => {
      const program = publishing(port);
      await stack.up({ program });
      await run("docker", ["exec", name, "touch", "/kept"]);
      await stopAndStart(program);
      assert.equal(await run("docker", ["exec", name, "ls", "/kept"]), "/kept");
      assert.equal(await run("docker", ["port", name]), `80/tcp -> 127.0.0.1:${port}`);
      const { address } = await stack.outputs();
      assert.equal(address?.value, await inspect("{{.NetworkSettings.Networks.bridge.IPAddress}}"));
      for (const refresh of [false, true]) await unchanged({ stack }, { program, refresh });
    });

    it("applies a changed or removed port, also after a restart and when other ports are published", async () => {
      const ports = [{ port: port + 2, containerPort: 81 }];
      await stack.up({ program: publishing(port + 1, { ports }) });
      const moved = publishing(port + 1, { ports: [{ port, containerPort: 81 }] });
      assert.match((await stack.preview({ program: moved })).stdout, /replace \[diff: ~ports\]/);
      await stack.up({ program: publishing(port, { ports }) });
      assert.equal(await published(), `${port} ${port + 2}`);
      await stack.up({ program: publishing(port + 1) });
      assert.equal(await published(), `${port + 1}`);
      await stopAndStart(publishing(port + 1));
      await stack.up({ program: publishing(undefined) });
      assert.equal(await published(), "");
    });

    it("reports the host port that the engine chose for port 0, also after a restart", async () => {
      const program = publishing(undefined, { publish: { port: 0, containerPort: 80 } });
      for (const start of [() => stack.up({ program }), () => stopAndStart(program)]) {
        await start();
        const { ports } = await stack.outputs();
        assert.equal(
          await run("docker", ["port", name, "80"]),
          `127.0.0.1:${ports?.value["80/tcp"]}`,
        );
      }
    });
  });

  describe("a HitCounter", () => {
    const names = { redis: `${name}-redis`, web: `${name}-web`, volume: name };
    const hit = () => run("docker", ["exec", names.redis, "redis-cli", "incr", "hits"]);
    const labelled =
      (team: string, hasProvider = false) =>
      async () => {
        const network = new BridgeNetwork("net", { networkName: name }).networkName;
        const image = async (service: "redis" | "web") =>
          new ServiceImage(service, { source: await sourceHere(service) });
        const images = { redis: (await image("redis")).imageId, web: (await image("web")).imageId };
        const provider = hasProvider ? new docker.Provider("own") : undefined;
        new HitCounter("hits", { network, images, names, labels: { team } }, { provider });
      };

    it("refuses an existing volume and leaves it on destroy, with or without an owner mark or explicit provider", async () => {
      for (const labels of [
        [],
        ["--label", "dockernet.project=container", "--label", "dockernet.stack=other"],
      ]) {
        await run("docker", ["volume", "create", ...labels, name]);
        await assert.rejects(
          stack.up({ program: labelled("1") }),
          new RegExp(`docker volume rm ${name}`),
        );
        await assert.rejects(
          stack.up({ program: labelled("1", true) }),
          new RegExp(`docker volume rm ${name}`),
        );
        await stack.destroy();
        assert.equal(await run("docker", ["volume", "rm", name]), name);
      }
    });

    it("keeps the hit count when its labels change", async () => {
      for (const count of ["1", "2"]) {
        await stack.up({ program: labelled(count) });
        assert.equal(await hit(), count);
      }
    });

    it("keeps the hit count when redis restarts on files that only the redis user can read", async () => {
      assert.equal(
        await run("docker", ["exec", names.redis, "stat", "-c", "%U %a", "appendonlydir"]),
        "redis 700",
      );
      await run("docker", ["restart", names.redis]);
      const hits = () =>
        runOrUndefined("docker", ["exec", names.redis, "redis-cli", "get", "hits"]);
      await eventually(async () => assert.equal(await hits(), "2"), 20_000);
    });

    it("keeps the hit count when the guard against an existing volume runs again", async () => {
      await stack.up({ program: labelled("2"), replace: ["**::hits-hits-free"] });
      assert.equal(await hit(), "3");
    });
  });
});
