import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { Container } from "../../../components/container/Container.ts";
import { defaultPort } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { naming } from "../../support/assertions.ts";
import { IMAGES, makeRig, type Program, type Rig, released } from "../../support/container/rig.ts";
import { version } from "../../support/container/steps.ts";

describe("a container that gets a published port which is taken, or a word that is too large", function () {
  this.timeout(300_000);
  let rig: Rig;
  let free: number;
  let taken: number;
  const publishing = (port: number, address = "127.0.0.1") => ({
    publish: { address, port, containerPort: 80 },
  });

  before(async () => {
    rig = await makeRig("local");
    free = defaultPort({ project: "rig", stack: rig.name }, 0);
    taken = free + 1;
    await rig.begin({ args: publishing(free) });
  });
  after(() => rig.remove());

  const isRefused = (program: Program, ...values: string[]) =>
    rig.untouched(async () => {
      await assert.rejects(rig.preview(program), naming(...values));
      await assert.rejects(rig.up(program), naming(...values));
    });

  it("keeps running if another container has the port on all addresses", async () => {
    const holder = `holder-of-${taken}`;
    await rig.docker("run", "--detach", "--name", holder, "--publish", `${taken}:80`, IMAGES[0]);
    try {
      await isRefused({ args: publishing(taken) }, `${taken}`, holder);
    } finally {
      await rig.docker("rm", "--force", "--volumes", holder);
    }
  });

  it("keeps running if a process has the port, and gets that port on another address", async () => {
    const server = createServer().listen(taken, "127.0.0.1");
    await once(server, "listening");
    try {
      await isRefused({ args: publishing(taken, "0.0.0.0") }, `${taken}`, `${process.pid}`);
      await rig.up({ args: publishing(taken, "127.0.0.2") });
    } finally {
      server.close();
    }
  });

  it("keeps running if a word of its command has 128 KiB", () =>
    isRefused({ args: { command: ["echo", "a".repeat(2 ** 17)] } }, "command", "128 KiB"));

  it("may widen the address of its own port", async () => {
    await rig.up({ args: publishing(taken, "0.0.0.0") });
    await rig.up({ args: publishing(free) });
  });

  it("is refused if a container of the same program has the port", () =>
    isRefused(
      {
        args: publishing(free),
        beside: () => {
          const second = { containerName: `${rig.name}-2`, image: rig.image, network: "bridge" };
          new Container("second", { ...second, ...publishing(free) });
        },
      },
      `${free}`,
      rig.name,
    ));
});

describe("a container whose image has a health check that fails", function () {
  this.timeout(300_000);
  const image = "dockernet-test/keeper:sick";
  const sick = (args: Program["args"] = {}): Program => ({
    args: { image, stayUpSec: 1, healthTimeoutSec: 5, ...args },
  });
  const checkOf = () => rig.inspect("{{index .Config.Healthcheck.Test 0}}");
  let rig: Rig;

  before(async () => {
    rig = await makeRig("local");
    const input = `FROM ${IMAGES[0]}\nHEALTHCHECK --interval=1s --retries=1 CMD test -e /data/well`;
    await run("docker", ["build", "--quiet", "--tag", image, "-"], { input });
  });
  afterEach(() => rig.stack.destroy());
  after(() => rig.remove());

  it("fails if it is new, also at the second up, and passes with the advised argument", async () => {
    for (const _ of [1, 2]) await assert.rejects(rig.up(sick()), naming("imageHealthcheck: false"));
    await rig.up(sick({ imageHealthcheck: false }));
    await rig.unchanged(sick({ imageHealthcheck: false }));
  });

  it("fails if it has got that image in an update, and passes once the check does", async () => {
    await rig.begin(sick({ image: IMAGES[0] }));
    await assert.rejects(rig.up(sick()), naming(rig.name));
    await rig.docker("exec", rig.name, "touch", "/data/well");
    await rig.up(sick());
    await rig.unchanged(sick());
  });

  it("keeps the check switched off if 1.5.0 has made the resource, also when it is replaced", async () => {
    await rig.begin({ ...sick(), components: await released("883979ca") });
    await rig.untouched(() => rig.up(sick()));
    for (const number of [1, 2]) {
      await rig.up(version(number, sick()));
      assert.equal(await checkOf(), "NONE");
    }
    await rig.unchanged(version(2, sick()));
  });
});
