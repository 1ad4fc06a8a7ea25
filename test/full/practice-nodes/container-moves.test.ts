import assert from "node:assert/strict";
import * as current from "../../../components/index.ts";
import { naming } from "../../support/assertions.ts";
import { IMAGES, released } from "../../support/container/rig.ts";
import { makeTwoHosts, type NodeName, type TwoHosts } from "../../support/container/twoHosts.ts";
import { objectsNamedLike, uniqueName } from "../../support/workshop.ts";

const { BridgeNetwork, Container, RemoteEngine } = current;
const STARTS =
  "docker ps --quiet | xargs -r docker inspect --format '{{.Id}} {{.State.StartedAt}}'";

describe("a container on one of two hosts", function () {
  this.timeout(300_000);
  const containerName = uniqueName("db");
  const stateless = {
    containerName,
    image: IMAGES[0],
    network: "bridge",
    stayUpSec: 0,
    removeVolumes: true,
  };
  const database = { ...stateless, volume: { name: "rows", path: "/data" } };
  let two: TwoHosts;

  before(async () => {
    two = await makeTwoHosts();
  });
  afterEach(async () => {
    await two.stack.destroy();
    await two.stack.removeConfig("dockernet:discardData");
    await two.onEach("docker volume rm --force rows new");
  });
  after(() => two?.remove());

  /** Declares both engines, as a program of 1.5.0 does, and the container on `node` or nowhere. */
  const withOptions =
    (node: NodeName | undefined, args: current.ContainerArgs = database, dockernet = current) =>
    () => {
      const a = new dockernet.RemoteEngine("a", { host: two.hosts.a });
      const b = new dockernet.RemoteEngine("b", { host: two.hosts.b });
      new dockernet.Container("db", args, node && { a, b }[node].options);
    };
  const onHost = (node: NodeName | undefined) => () =>
    new Container("db", { ...database, host: node && two.hosts[node] });
  const lastRelease = async () => (await released("883979ca")) as typeof current;

  const writeOn = (node: NodeName, file: string) =>
    two.on(node, `docker exec ${containerName} touch /data/${file}`);

  async function untouched(work: () => Promise<unknown>): Promise<void> {
    const before = await two.onEach(STARTS);
    await work();
    assert.deepEqual(await two.onEach(STARTS), before);
    assert.deepEqual(await objectsNamedLike(containerName), []);
  }

  for (const [what, programOn] of [
    ["its options", withOptions],
    ["its host", onHost],
  ] as const) {
    it(`is refused, with both engines, if it loses ${what}, also with --refresh`, async () => {
      await two.up(programOn("a"));
      await untouched(async () => {
        const message = await two.refusal(programOn(undefined));
        naming(containerName, two.addressOf("a"), "this machine")({ message });
        await assert.rejects(two.up(programOn(undefined), { refresh: true }));
        await two.up(programOn("a"));
      });
      await two.unchanged(programOn("a"));
    });
  }

  for (const [what, deploy, programOn] of [
    ["options", () => two.up(withOptions("a")), withOptions],
    ["host", () => two.up(onHost("a")), onHost],
    [
      "options of 1.5.0",
      async () => two.up(withOptions("a", database, await lastRelease())),
      withOptions,
    ],
  ] as const) {
    it(`leaves its volume behind for another host's ${what} only once that loss is accepted`, async () => {
      await deploy();
      await writeOn("a", "first");
      let message = "";
      await untouched(async () => {
        message = await two.refusal(programOn("b"));
        await two.up(programOn("a"));
      });
      naming(two.addressOf("a"), "rows", containerName)({ message });

      await two.accept(await two.refusal(programOn("b")));
      await two.up(programOn("b"));
      assert.deepEqual(await two.onEach("docker ps --format {{.Names}}"), ["", containerName]);
      await two.unchanged(programOn("b"));
      await writeOn("b", "second");
      naming(two.addressOf("b"), "rows")({ message: await two.refusal(programOn("a")) });
    });
  }

  it("gets a volume of another name once the loss is accepted, and returns to its data", async () => {
    const withVolume = (name: string) =>
      withOptions("a", { ...database, volume: { name, path: "/data" } });
    await two.up(withVolume("rows"));
    await writeOn("a", "first");
    let message = "";
    await untouched(async () => {
      message = await two.refusal(withVolume("new"));
    });
    naming("rows")({ message });
    await two.accept(message);
    await two.up(withVolume("new"));
    await two.up(withVolume("rows"));
    await two.unchanged(withVolume("rows"));
  });

  it("moves without a question if it has no data", async () => {
    await two.up(withOptions("a", stateless));
    await two.up(withOptions("b", stateless));
    assert.deepEqual(await two.onEach("docker ps --format {{.Names}}"), ["", containerName]);
  });

  it("keeps running, with its network, when a program of 1.5.0 moves to the argument host", async () => {
    const former = await lastRelease();
    const net = { networkName: "net", subnet: "172.30.9.0/24" };
    await two.up(() => {
      const { options } = new former.RemoteEngine("a", { host: two.hosts.a });
      const network = new former.BridgeNetwork("net", net, options).networkName;
      const source = { reference: IMAGES[0] };
      const image = new former.ServiceImage("db", { source }, options).imageId;
      new former.Container("db", { ...database, network, image }, options);
    });
    const short = () => {
      const host = two.hosts.a;
      const network = new BridgeNetwork("net", { ...net, host }).networkName;
      const source = { reference: IMAGES[0] };
      const image = new current.ServiceImage("db", { source, host }).imageId;
      new Container("db", { ...database, network, image, host });
    };
    await untouched(() => two.up(short));
    await two.unchanged(short);
  });

  it("has a network that is refused if the network loses its options", async () => {
    const program = (hasOptions: boolean) => () => {
      const { options } = new RemoteEngine("a", { host: two.hosts.a });
      new BridgeNetwork("net", { networkName: containerName }, hasOptions ? options : {});
    };
    await two.up(program(true));
    naming(containerName, two.addressOf("a"))({ message: await two.refusal(program(false)) });
    await two.up(program(true));
    await two.unchanged(program(true));
  });
});
