import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { run } from "../../../components/lib/util/run.ts";
import { eventually } from "../../support/assertions.ts";
import {
  type Environment,
  explains,
  failures,
  makeEnvironment,
  recovers,
} from "../../support/environment/environment.ts";
import { planned, recovered } from "../../support/environment/labCommand.ts";
import { unchanged } from "../../support/stacks/previews.ts";

const NODES = [1, 2, 3] as const;
type Node = (typeof NODES)[number];
/** The end of an `up` that neither creates nor replaces nor deletes anything. */
const ONLY_UPDATED = /^Resources:\n +~ \d+ updated\n +\d+ unchanged$/m;

/** A certificate that expired in 2020, and its key. */
const OLD = {
  crt: `-----BEGIN CERTIFICATE-----
MIIBAjCBqgIBATAKBggqhkjOPQQDAjAOMQwwCgYDVQQDDANvbGQwHhcNMjAwMTAx
MDAwMDAwWhcNMjAwMjAxMDAwMDAwWjAOMQwwCgYDVQQDDANvbGQwWTATBgcqhkjO
PQIBBggqhkjOPQMBBwNCAAREYJKtLmuCq4bQ/bthEirOAoUaGeeaKU0m2pfVnIyD
EEJH0AKOKa4D+oJSXWobX3J/+BKPLVFigpsqIufP0xXWMAoGCCqGSM49BAMCA0cA
MEQCIDT3BXQ1ou4z7fAalsT7w5bmUx6BJGYnWXAGz+Es1i5+AiAY8IxVG/+W1W/E
qIL5Emfc7zn1/Pg/k2yoWLPLm0DMTg==
-----END CERTIFICATE-----`,
  key: `-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgTDkElLQtncNg6LNi
lyhz6O5/PZohmpXIXmSME57j8UOhRANCAAREYJKtLmuCq4bQ/bthEirOAoUaGeea
KU0m2pfVnIyDEEJH0AKOKa4D+oJSXWobX3J/+BKPLVFigpsqIufP0xXW
-----END PRIVATE KEY-----`,
};
/**
 * Time in which the managers notice a loss. A new leader may call the lost node unknown for longer,
 * and not down.
 */
const NOTICE_MS = 120_000;
const CERTIFICATES = "/var/lib/docker/swarm/certificates";

/**
 * How engines elect, and what they keep without a majority, no mock knows: so these are real
 * engines, with nothing on them.
 */
describe("the managers of a swarm on three practice nodes", function () {
  this.timeout(400_000);
  let lab: Environment;
  let kept: string[];
  const container = (node: Node) => `dockernet-${lab.name}-docker-node${node}`;
  const on = (node: Node, ...command: string[]) =>
    run("docker", ["exec", container(node), ...command]);
  const settle = (managers: number) =>
    lab.settle({ labs: ["swarm"], swarm: { nodes: 3, managers, services: false } });
  const green = async () => assert.deepEqual(failures(await lab.verify()), []);
  /** Removes hosts with all their data. */
  const lose = async (...nodes: Node[]) => {
    await run("docker", ["rm", "--force", ...nodes.map(container)]);
    await run("docker", ["volume", "rm", ...nodes.map((node) => `${container(node)}-docker`)]);
  };
  const nodesFrom = async (node: Node) => {
    const listed = await on(
      node,
      "docker",
      "node",
      "ls",
      "--format",
      "{{.Hostname}} {{.Status}} {{.ManagerStatus}}",
    );
    return listed.replaceAll("Leader", "Reachable").split("\n").sort();
  };
  const ALL = NODES.map((node) => `docker-node${node} Ready Reachable`);
  /** Ids of what the swarm keeps, the service of a user's own among it. */
  const keptBy = async (node: Node) => [
    await on(node, "docker", "network", "inspect", "--format", "{{.Id}}", "demo"),
    await on(node, "docker", "service", "inspect", "--format", "{{.ID}} {{.Spec.Labels}}", "mine"),
  ];

  before(async () => {
    lab = await makeEnvironment();
    settle(1);
    await lab.stack.up();
  });
  after(() => lab.remove());

  it("one becomes three in one up, in which nothing is replaced", async () => {
    settle(3);
    const { stdout } = await lab.stack.up();
    assert.match(stdout, ONLY_UPDATED);
    await green();
    await unchanged(lab);
    assert.deepEqual(await nodesFrom(2), ALL);
    const image = await on(1, "docker", "inspect", "--format", "{{.Image}}", "outsider");
    await on(
      1,
      "docker",
      "service",
      "create",
      "--detach",
      "--name=mine",
      "--label=owner=me",
      "--no-resolve-image",
      image,
    );
    kept = await keptBy(1);
  });

  it("the first one is lost with its data: the others say so, and it joins them again", async () => {
    await lose(1);
    await explains(lab, "11.1-nodes", "swarm-silent docker-node1", NOTICE_MS);
    await recovered(lab, "first-manager-left");
    assert.deepEqual(await nodesFrom(1), ALL);
    assert.deepEqual(await keptBy(1), kept);
  });

  it("two are lost with their data: the last one goes on alone, and they join it again", async () => {
    await lose(2, 3);
    await explains(lab, "11.1-nodes", "swarm-managers docker-node1", NOTICE_MS);
    const copies = () =>
      on(1, "sh", "-c", "ls -d /var/lib/docker/dockernet-swarm/before-*/raft 2>/dev/null || :");
    assert.ok((await planned(lab)).includes("majority-lost"));
    assert.equal(await copies(), "");
    await recovered(lab);
    assert.match(await copies(), /^\S+$/);
    assert.deepEqual(await nodesFrom(1), ALL);
    assert.deepEqual(await keptBy(1), kept);
  });

  it("three become one, and the others cannot come back as managers", async () => {
    settle(1);
    const { stdout } = await lab.stack.up();
    for (const node of [2, 3] as const) {
      const { subject } = new X509Certificate(
        await on(node, "cat", `${CERTIFICATES}/swarm-node.crt`),
      );
      assert.match(subject, /^OU=swarm-worker$/m);
    }
    assert.match(stdout, ONLY_UPDATED);
    await green();
    await unchanged(lab);
    assert.deepEqual(await keptBy(1), kept);
  });

  it("the certificate of the only one expired while its engine was off: nothing is left, created or planned", async () => {
    const restart = (change: string) =>
      on(1, "sh", "-c", `systemctl stop docker docker.socket; ${change}; systemctl start docker`);
    const held = () =>
      on(
        1,
        "sh",
        "-c",
        "docker network inspect --format '{{.Id}}' demo; docker node ls --quiet | sort",
      );
    const before = await held();
    const old = Object.entries(OLD).map(
      ([kind, text]) => `echo '${text}' >${CERTIFICATES}/swarm-node.${kind}`,
    );
    await restart(`cp -a ${CERTIFICATES} /root/valid; ${old.join("; ")}`);
    assert.equal(await on(1, "docker", "info", "--format", "{{.Swarm.LocalNodeState}}"), "error");
    settle(2);
    await assert.rejects(lab.stack.up(), /docker swarm ca --rotate/);
    const harmful = ["majority-lost", "first-manager-left", "swarm-lost", "node-excluded"];
    const steps = await planned(lab);
    assert.deepEqual(
      [steps.filter((id) => harmful.includes(id)), steps.at(-1)],
      [[], "swarm-held"],
    );
    const since = Number(await on(1, "date", "+%s"));
    await restart(`cp -a /root/valid/. ${CERTIFICATES}/`);
    // At first the manager still lists what it knew before.
    const states = `docker node inspect --format '{{.Status.State}} {{ge .UpdatedAt.Unix ${since}}}' $(docker node ls --quiet) 2>&1 | sort -u`;
    await eventually(
      async () => assert.equal(await on(1, "sh", "-c", states), "ready true"),
      NOTICE_MS,
      1_000,
    );
    // An engine that fails to attach a container at its start leaves the network later, and fails a
    // start that comes in between.
    const attached = `docker inspect --format '{{.State.Running}}' test12; docker network inspect --format '{{len .Peers}}' demo`;
    await eventually(
      async () => assert.match(await on(1, "sh", "-c", attached), /^true|\n0$/),
      NOTICE_MS,
      1_000,
    );
    settle(1);
    await lab.stack.up({ refresh: true });
    // The other engines look for one that was away once a minute.
    await recovers(lab, 180_000);
    assert.equal(await held(), before);
  });
});
