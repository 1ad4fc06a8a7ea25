import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { run } from "../../../components/internal/util/run.ts";
import { eventually } from "../../support/assertions.ts";
import {
  type Environment,
  explains,
  failures,
  makeEnvironment,
  recovers,
} from "../../support/environment/environment.ts";
import { plannedRecoverySteps, runRecoverAndAssert } from "../../support/environment/labCommand.ts";
import { unchanged } from "../../support/stacks/previews.ts";

const NODES = [1, 2, 3] as const;
type Node = (typeof NODES)[number];
/**
 * Matches the summary of a `pulumi up` that updated resources but created, replaced and deleted
 * none.
 */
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
 * How long the swarm managers may take to notice a lost node. A newly elected leader may report
 * that node as "unknown" instead of "down" for even longer.
 */
const NOTICE_MS = 120_000;
const CERTIFICATES = "/var/lib/docker/swarm/certificates";

/**
 * These tests use real engines, without the lab's services, because no mock can reproduce how swarm
 * managers elect a leader or what they keep after losing the quorum.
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
  /** Removes practice nodes together with their Docker data volumes. */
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
  /**
   * Returns the IDs of the overlay network and of a user's service, which the swarm must keep
   * through every fault.
   */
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

  it("grows from one manager to three in one update, without replacing anything", async () => {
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

  it("reports the first manager as silent after it is lost with its data, and lab recover rejoins it", async () => {
    await lose(1);
    await explains(lab, "11.1-nodes", "swarm-silent docker-node1", NOTICE_MS);
    await runRecoverAndAssert(lab, "first-manager-left");
    assert.deepEqual(await nodesFrom(1), ALL);
    assert.deepEqual(await keptBy(1), kept);
  });

  it("lab recover restores the quorum from the last manager after two are lost with their data, and rejoins them", async () => {
    await lose(2, 3);
    await explains(lab, "11.1-nodes", "swarm-managers docker-node1", NOTICE_MS);
    const copies = () =>
      on(1, "sh", "-c", "ls -d /var/lib/docker/dockernet-swarm/before-*/raft 2>/dev/null || :");
    assert.ok((await plannedRecoverySteps(lab)).includes("majority-lost"));
    assert.equal(await copies(), "");
    await runRecoverAndAssert(lab);
    assert.match(await copies(), /^\S+$/);
    assert.deepEqual(await nodesFrom(1), ALL);
    assert.deepEqual(await keptBy(1), kept);
  });

  it("shrinks from three managers to one, and gives the demoted nodes worker certificates", async () => {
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

  it("neither leaves nor recreates the swarm when the only manager's certificate expired while its engine was off", async () => {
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
    const steps = await plannedRecoverySteps(lab);
    assert.deepEqual(
      [steps.filter((id) => harmful.includes(id)), steps.at(-1)],
      [[], "swarm-held"],
    );
    const since = Number(await on(1, "date", "+%s"));
    await restart(`cp -a /root/valid/. ${CERTIFICATES}/`);
    // Right after its restart the manager still lists stale node states, so wait until every node's
    // state has been updated.
    const states = `docker node inspect --format '{{.Status.State}} {{ge .UpdatedAt.Unix ${since}}}' $(docker node ls --quiet) 2>&1 | sort -u`;
    await eventually(
      async () => assert.equal(await on(1, "sh", "-c", states), "ready true"),
      NOTICE_MS,
      1_000,
    );
    // If an engine fails to attach a container at startup, it leaves the overlay network a little
    // later, and starting the container in between fails. Wait until the container runs or the
    // engine has left the network.
    const attached = `docker inspect --format '{{.State.Running}}' test12; docker network inspect --format '{{len .Peers}}' demo`;
    await eventually(
      async () => assert.match(await on(1, "sh", "-c", attached), /^true|\n0$/),
      NOTICE_MS,
      1_000,
    );
    settle(1);
    await lab.stack.up({ refresh: true });
    // Allow extra time, because the other engines try to reconnect to a lost peer only once a
    // minute.
    await recovers(lab, 180_000);
    assert.equal(await held(), before);
  });
});
