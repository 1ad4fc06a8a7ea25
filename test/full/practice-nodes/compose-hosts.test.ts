import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import {
  BridgeNetwork,
  ComposeProject,
  type ComposeProjectArgs,
  PracticeNode,
  type SshHost,
  SshKey,
  SwarmCluster,
  type SwarmClusterArgs,
} from "../../../components/index.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { labImage } from "../../../examples/shared/images.ts";
import { naming } from "../../support/assertions.ts";
import { writeProject } from "../../support/compose/projects.ts";
import { shopImagesHere } from "../../support/compose/shop.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

const PASSWORD = "hidden 'pass' word";

describe("a Compose project on machines that its own program creates", function () {
  this.timeout(1_200_000);
  const { name: lan, subnet, work } = workshop("dockernet-vms");
  const on = (node: string, script: string) =>
    run("docker", ["exec", `${lan}-${node}`, "sh", "-euc", script]);
  const pingRedis = (project: string) =>
    on("node1", `docker exec ${project}-web-1 redis-cli -h db ping`);
  const files: string[] = [];
  let owner: TestStack;
  let guest: TestStack;

  const projectArgs = (hosts: Record<string, SshHost>, note: pulumi.Input<string>) =>
    ({
      files,
      projectName: pulumi.getStack(),
      variables: { NOTE: note, PASSWORD: pulumi.secret(PASSWORD) },
      hosts,
      host: "node1",
      placement: { db: "node2" },
      copyImages: true,
    }) satisfies ComposeProjectArgs;

  /** Like a cloud's VMs, the machines have addresses that the first preview does not know. */
  function declareMachines() {
    const { networkName: network } = new BridgeNetwork("lan", { networkName: lan, subnet });
    const userKey = new SshKey("key", { file: join(work, "key") });
    const image = labImage("node13");
    const machine = (name: string, number: number) => {
      const address = hostAddress(subnet, number);
      const args = { containerName: `${lan}-${name}`, image, network, address, userKey };
      return new PracticeNode(name, args).host;
    };
    return { node1: machine("node1", 11), node2: machine("node2", 12) };
  }

  function declareSwarm(hosts: Record<string, SshHost>, settings: Partial<SwarmClusterArgs> = {}) {
    const nodes = Object.entries(hosts).map(([nodeName, host]) => {
      const role = nodeName === "node2" ? "manager" : "worker";
      return { nodeName, host, role, address: host.connection.host } as const;
    });
    return new SwarmCluster("swarm", { nodes, ...settings });
  }

  const swarmAlone = { program: async () => void declareSwarm(declareMachines()) };

  const ownerWith = (settings?: Partial<SwarmClusterArgs>, noteSource = "first") => ({
    async program() {
      const hosts = declareMachines();
      const logins = { node1: hosts.node1.connection, node2: hosts.node2.connection };
      if (!settings) return { logins };
      const swarm = declareSwarm(hosts, settings);
      const { networkId } = new BridgeNetwork(noteSource, { networkName: `${lan}-${noteSource}` });
      new ComposeProject("app", projectArgs(hosts, networkId), { dependsOn: swarm });
      return { logins, networkId };
    },
  });

  async function asGuest(more: Partial<ComposeProjectArgs> = {}) {
    const logins = (await owner.outputs()).logins?.value;
    const host = (name: string) =>
      ({ kind: "ssh", connection: logins[name], keyFile: join(work, "key") }) as const;
    const hosts = { node1: host("node1"), node2: host("node2") };
    return {
      program: async () =>
        void new ComposeProject("app", { ...projectArgs(hosts, "guest"), ...more }),
    };
  }

  before(async () => {
    const { REDIS_IMAGE: image } = await shopImagesHere();
    const environment = { REDISCLI_AUTH: "$PASSWORD", NOTE: "$NOTE" };
    const db = {
      image,
      command: "redis-server --requirepass $PASSWORD",
      tmpfs: ["/data"],
      healthcheck: { test: ["CMD", "redis-cli", "-a", "$PASSWORD", "ping"], interval: "1s" },
    };
    const file = writeProject({
      services: { web: { image, environment, networks: ["default", "local"] }, db },
      networks: { local: { driver_opts: { encrypted: "" } } },
    });
    files.push(file);
    owner = await inlineStack("vms", "owner", work);
    guest = await inlineStack("vms", "guest", work);
  });
  after(() => owner?.destroy());

  it("previews every service before the machines exist, and stores no secret in clear", async () => {
    const preview = await owner.preview({ ...ownerWith({}), diff: true });
    for (const service of ["web", "db"]) assert.match(preview.stdout, RegExp(`app-${service}-1`));
    assert.doesNotMatch(preview.stdout, /hosts\.node/);
    const { stdout } = await owner.up({ ...ownerWith({}), diff: true });
    assert.equal(await pingRedis("owner"), "PONG");
    assert.equal(
      await on("node1", "docker exec owner-web-1 printenv NOTE"),
      (await owner.outputs()).networkId?.value,
    );
    assert.doesNotMatch(preview.stdout + stdout, /hidden /);
    assert.equal(await run("sh", ["-c", `grep -rl 'hidden .pass' ${work} || [ $? = 1 ]`]), "");
    await unchanged({ stack: owner }, ownerWith({}));
  });

  it("previews an unknown variable as a replacement of its service, and deletes no service", async () => {
    const { stdout } = await owner.preview(ownerWith({}, "second"));
    assert.match(stdout, /app-web-1.*replace/);
    assert.doesNotMatch(stdout, /app-\S+ +delete *$|app-db-1.*replace/m);
  });

  it("says in the preview which service is down when a move changes its network", async () => {
    const program = async () => {
      const hosts = declareMachines();
      const args = { ...projectArgs(hosts, "moved"), placement: {} };
      new ComposeProject("app", args, { dependsOn: declareSwarm(hosts) });
    };
    assert.match((await owner.preview({ program })).stdout, /warning: .*down.*: web$/m);
  });

  it("encrypts a running overlay, or changes nothing if the kernel cannot", async () => {
    const script = new URL("../../../components/host/library/kernelModule.sh", import.meta.url);
    const esp = await on("node1", `${readFileSync(script, "utf8")}\nprint_module_state esp4`);
    files.push(writeProject({ networks: { default: { driver_opts: { encrypted: "" } } } }));
    const update = owner.up(ownerWith({})).finally(() => files.pop());
    if (esp === "missing") await assert.rejects(update, naming("hosts.node1", "hosts.node2"));
    else await update;
    assert.equal(await pingRedis("owner"), "PONG");
  });

  it("keeps the swarm under another stack's containers, and then refuses other settings", async () => {
    await guest.up(await asGuest());
    await owner.up(ownerWith());
    assert.equal(await pingRedis("guest"), "PONG");
    await assert.rejects(owner.up(ownerWith({ dataPort: 7789 })), naming("4789"));
    assert.equal(await pingRedis("guest"), "PONG");
    await guest.destroy();
  });

  it("keeps the manager for a person's service or network, and ends the swarm without them", async () => {
    const stateAfterRemoval = async () => {
      await owner.up(swarmAlone);
      await owner.up(ownerWith());
      return on("node2", "docker info --format {{.Swarm.LocalNodeState}}");
    };
    await on(
      "node2",
      "docker service create -d --name theirs --replicas 0 --no-resolve-image none",
    );
    assert.equal(await stateAfterRemoval(), "active");
    await on("node2", "docker service rm theirs; docker network create --driver overlay theirs");
    assert.equal(await stateAfterRemoval(), "active");
    await on("node2", "docker network rm theirs");
    assert.equal(await stateAfterRemoval(), "inactive");
  });

  it("refuses a database that gets a new name, host and target without its folder", async () => {
    const { REDIS_IMAGE: image } = await shopImagesHere();
    const database = (name: string, host: string) => {
      const file = writeProject({ services: { [name]: { image, volumes: [`./data:/${name}`] } } });
      return asGuest({ files: [file], placement: { [name]: host } });
    };
    await guest.up(await database("db", "node2"));
    await on("node2", "docker exec guest-db-1 touch /db/row");
    await assert.rejects(
      guest.up(await database("store", "node1")),
      naming("on node2", "files/data", "guest-store-1"),
    );
    // This update drops db from the record, and fails before it removes the container.
    const failing = writeProject({ services: { other: { image: "127.0.0.1:1/absent" } } });
    await assert.rejects(
      guest.up(await asGuest({ files: [failing], placement: { other: "node2" } })),
    );
    await assert.rejects(
      guest.up(await database("store", "node1")),
      naming("on node2", "files/data"),
    );
    assert.equal(await on("node1", "docker ps -aq"), "");
    await guest.up(await database("db", "node2"));
    await guest.destroy();
  });

  it("previews a host that the swarm lacks: with a warning while the swarm changes, and then with a refusal", async () => {
    const withoutNode1 = (hasProject: boolean) => ({
      async program() {
        const hosts = declareMachines();
        const dependsOn = declareSwarm({ node2: hosts.node2 });
        if (hasProject) new ComposeProject("app", projectArgs(hosts, "note"), { dependsOn });
      },
    });
    const { stdout } = await owner.preview(withoutNode1(true));
    assert.match(stdout, /warning: .*hosts\.node1/);
    assert.doesNotMatch(stdout, /hosts\.node2/);
    await owner.up(withoutNode1(false));
    await assert.rejects(owner.preview(withoutNode1(true)), naming("hosts.node1"));
    await owner.up(ownerWith());
  });

  it("refuses hosts without a swarm, and uses a swarm that a person has made", async () => {
    await assert.rejects(guest.preview(await asGuest()), naming("hosts.node1", "SwarmCluster"));
    const printed = await on("node1", "docker swarm init --advertise-addr eth0");
    await on("node2", /docker swarm join --token .*/.exec(printed)?.[0] ?? assert.fail(printed));
    await guest.up(await asGuest());
    assert.equal(await pingRedis("guest"), "PONG");
    await unchanged({ stack: guest }, await asGuest());
    await guest.destroy();
    const left =
      "docker ps -aq; docker network ls -qf name=guest; find /etc/systemd -name '*guest*'";
    assert.equal(await on("node1", `${left}; docker node ls -q | wc -l`), "2");
  });
});
