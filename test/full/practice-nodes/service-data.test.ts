import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import * as current from "../../../components/index.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { IMAGES, released } from "../../support/container/rig.ts";
import {
  makeTwoHosts,
  NODE_NAMES,
  type NodeName,
  type TwoHosts,
} from "../../support/container/twoHosts.ts";

type Args = Partial<current.ServiceOfClusterArgs>;

const TASKS = "docker ps --quiet --filter label=com.docker.swarm.service.name=db";
const ROWS = { name: "rows", path: "/data" };

describe("a swarm service on two nodes", function () {
  this.timeout(400_000);
  const service = { serviceName: "db", image: IMAGES[0], stayUpSec: 1 };
  const stateless = { replicas: 1, removeVolumes: true };
  let two: TwoHosts;
  let former: typeof current;

  const swarm = () => new current.SwarmCluster("swarm", { hosts: two.hosts });
  const withService =
    (args: Args = {}, name = "db", opts?: pulumi.ComponentResourceOptions) =>
    () =>
      new current.SwarmService(name, { ...service, cluster: swarm(), ...args }, opts);
  /** Declares the same swarm and service as a program of 1.5.0 does. */
  const ofLastRelease = (args: Args) => () => {
    const nodes = (["a", "b"] as const).map((nodeName) => ({
      nodeName,
      address: two.addressOf(nodeName),
      host: two.hosts[nodeName],
      role: nodeName === "a" ? ("manager" as const) : ("worker" as const),
    }));
    const { clusterId } = new former.SwarmCluster("swarm", { nodes });
    const inSwarm = { manager: two.hosts.a, clusterId };
    new former.SwarmService("db", { ...service, ...inSwarm, ...args });
    return inSwarm;
  };
  const tasks = () => two.onEach(TASKS);
  const taskCounts = async () => (await tasks()).map((ids) => ids.match(/\w+/g)?.length ?? 0);
  const inTask = (node: NodeName, command: string) =>
    two.on(node, `docker exec $(${TASKS}) sh -c '${command}'`);

  before(async () => {
    two = await makeTwoHosts();
    former = (await released("883979ca")) as typeof current;
  });
  afterEach(async () => {
    await two.up(swarm);
    await two.stack.removeConfig("dockernet:discardData");
    // A removed service's tasks take a moment to stop.
    const tidying =
      "docker volume prune --force >/dev/null; docker volume ls --quiet; docker ps -aq";
    await eventually(async () => assert.deepEqual(await two.onEach(tidying), ["", ""]));
  });
  after(() => two?.remove());

  it("of 1.5.0 stays with its volume, on the worker, after the move to the short form", async () => {
    const args = { volume: ROWS, replicas: 1 };
    await two.up(ofLastRelease({ ...args, constraints: ["node.role==worker"] }));
    await inTask("b", "echo kept >/data/file");
    await two.on("a", "docker volume create rows");
    const nodeIds = await two.on("a", "docker node ls --quiet");
    await two.up(withService({ ...args, environment: { VERSION: "2" } }));
    assert.equal(await inTask("b", "cat /data/file"), "kept");
    assert.equal(await two.on("a", "docker node ls --quiet"), nodeIds);
  });

  it("of 1.5.0 keeps its task and its network in the first update of the short form", async () => {
    const args = { volume: ROWS, replicas: 1 };
    await two.up(
      () => new former.SwarmNetwork("net", { networkName: "net", ...ofLastRelease(args)() }),
    );
    const ids = () => Promise.all([tasks(), two.on("a", "docker network inspect -f {{.Id}} net")]);
    const before = await ids();
    const short = () => {
      const cluster = swarm();
      new current.SwarmService("db", { ...service, ...args, cluster });
      new current.SwarmNetwork("net", { networkName: "net", cluster });
    };
    await two.up(short);
    assert.deepEqual(await ids(), before);
    await two.unchanged(short);
  });

  it("of 1.5.0 with a volume on each node is refused until the program chooses", async () => {
    await two.up(ofLastRelease({ volume: ROWS }));
    await inTask("b", "echo kept >/data/file");
    const before = await tasks();
    naming(
      "b, a",
      "dataNode",
      "volumePerNode",
    )({
      message: await two.refusal(withService({ volume: ROWS })),
    });
    await two.up(withService({ volume: ROWS, volumePerNode: true }));
    assert.deepEqual(await tasks(), before);

    await two.up(withService({ volume: ROWS, dataNode: "b" }));
    assert.equal(await inTask("b", "cat /data/file"), "kept");
    assert.deepEqual(await taskCounts(), [0, 1]);
  });

  it("runs one database in the default mode, and moves only once the loss is accepted", async () => {
    await two.up(withService({ volume: ROWS }));
    assert.deepEqual(await taskCounts(), [1, 0]);
    await two.unchanged(withService({ volume: ROWS }));
    await inTask("a", "touch /data/file");

    const onWorker = withService({ volume: ROWS, constraints: ["node.role==worker"] });
    naming("rows")({ message: await two.refusal(onWorker) });
    const moved = withService({ volume: ROWS, dataNode: "b" });
    const refusal = await two.refusal(moved);
    assert.deepEqual(await taskCounts(), [1, 0]);
    await two.accept(refusal);
    await two.up(moved);
    assert.equal((await taskCounts())[1], 1);
    await two.unchanged(moved);
  });

  it("of 1.5.0 with its image's VOLUME is refused, and keeps its task with removeVolumes", async () => {
    const args = { replicas: 1, constraints: ["node.role==worker"] };
    await two.up(ofLastRelease(args));
    await inTask("b", "echo lost >/data/file");
    const before = await tasks();
    const edited = { ...args, environment: { VERSION: "2" } };
    naming("/data", "removeVolumes")({ message: await two.refusal(withService(edited)) });
    const named = withService({ ...args, volume: ROWS });
    naming("db:/data")({ message: await two.refusal(named) });
    await two.onEach(
      `docker export $(docker create ${IMAGES[0]}) | docker import - plain; docker container prune -f`,
    );
    naming("db:/data")({ message: await two.refusal(withService({ ...args, image: "plain" })) });
    await two.up(withService({ ...args, removeVolumes: true }));
    assert.deepEqual(await tasks(), before);

    await two.up(withService({ ...edited, removeVolumes: true }));
    assert.equal(await inTask("b", "ls /data"), "");
  });

  it("keeps its task while the only node with the image does not answer", async () => {
    const args = { image: "dockernet-test/on-b", replicas: 1, constraints: ["node.role==worker"] };
    await two.on("b", `docker tag ${IMAGES[0]} ${args.image}`);
    await two.up(withService({ ...args, removeVolumes: true }));
    const before = await tasks();
    const edited = { ...args, environment: { VERSION: "2" } };
    await two.on("b", "systemctl stop ssh.service");
    try {
      await two.up(withService(args));
      await assert.rejects(two.up(withService(edited)), naming(args.image, "removeVolumes"));
      assert.deepEqual(await tasks(), before);
      await two.up(withService({ ...edited, removeVolumes: true }));
      assert.notDeepEqual(await tasks(), before);
    } finally {
      await two.on("b", "systemctl start ssh.service");
    }
  });

  it("fails its first update if a VOLUME is in an image that only arrives with the task", async () => {
    const image = "dockernet-test/late";
    const late = withService({ image, replicas: 1, constraints: ["node.role==worker"] });
    const update = assert.rejects(two.up(late), naming("/data", "removeVolumes"));
    await eventually(() => two.on("a", "docker service inspect db"), 180_000);
    await two.on("b", `docker tag ${IMAGES[0]} ${image}`);
    await update;
    await two.up(withService({ image, ...stateless, constraints: ["node.role==worker"] }));
  });

  it("of 1.5.0 stays with its writable folder, which a new service must choose", async () => {
    await two.onEach("mkdir -p /srv/rows");
    const mounts = [{ type: "bind", source: "/srv/rows", target: "/data" } as const];
    const args = { mounts, replicas: 1 };
    naming("a, b", "dataNode")({ message: await two.refusal(withService(args)) });

    await two.up(ofLastRelease({ ...args, constraints: ["node.role==worker"] }));
    const before = await tasks();
    await two.up(withService(args));
    assert.deepEqual(await tasks(), before);
    await two.unchanged(withService(args));
    await inTask("b", "touch /data/file");
    const moved = withService({ ...args, constraints: ["node.role==manager"] });
    naming("/srv/rows", "discardData")({ message: await two.refusal(moved) });
  });

  it("gets a volume of another name only once the loss is accepted", async () => {
    const withVolume = (name: string) => withService({ volume: { ...ROWS, name } });
    await two.up(withVolume("rows"));
    await inTask("a", "touch /data/file");
    await two.on("b", "docker volume create new");
    const refusal = await two.refusal(withVolume("new"));
    naming("rows")({ message: refusal });
    await two.accept(refusal);
    await two.up(withVolume("new"));
    await two.unchanged(withVolume("new"));
    await two.up(withVolume("rows"));
  });

  it("keeps its task when it gets another Pulumi name, first without and then with an alias", async () => {
    await two.up(withService(stateless));
    const before = await tasks();
    const message = await two.refusal(withService(stateless, "store"));
    naming("store", "aliases", '{ name: "db" }')({ message });
    const renamed = withService(stateless, "store", { aliases: [{ name: "db" }] });
    await two.up(renamed);
    assert.deepEqual(await tasks(), before);
    await two.unchanged(renamed);
  });

  it("keeps its task and its network when another manager runs its steps", async () => {
    const onManager = (manager: NodeName) => () => {
      const named = (name: NodeName) => ({ ...two.hosts[name], name });
      const nodes = NODE_NAMES.map((nodeName) => ({
        nodeName,
        address: two.addressOf(nodeName),
        host: two.hosts[nodeName],
        role: "manager" as const,
      }));
      const { clusterId } = new current.SwarmCluster("swarm", { nodes });
      const inSwarm = { manager: named(manager), clusterId };
      const { networkName } = new current.SwarmNetwork("net", { networkName: "net", ...inSwarm });
      const attached = { networks: [networkName], removeVolumes: true };
      new current.SwarmService("db", { ...service, ...inSwarm, ...attached });
    };
    await two.up(onManager("a"));
    const before = await tasks();
    await two.up(onManager("b"));
    assert.deepEqual(await tasks(), before);
    await two.unchanged(onManager("b"));
    await two.up(onManager("a"));
  });

  it("is refused after a rename of the stack, until its volume has the former name", async () => {
    const withVolume = (name: () => string) => () =>
      withService({ volume: { name: `${name()}-rows`, path: "/data" } })();
    await two.up(withVolume(pulumi.getStack));
    await inTask("a", "echo kept >/data/file");
    await two.renameStack("live");
    naming("dev-rows")({ message: await two.refusal(withVolume(pulumi.getStack)) });
    await two.up(withVolume(() => "dev"));
    assert.equal(await inTask("a", "cat /data/file"), "kept");
    await two.unchanged(withVolume(() => "dev"));
  });
});
