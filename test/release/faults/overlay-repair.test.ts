import assert from "node:assert/strict";
import { basename } from "node:path";
import { defaultSubnet } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import type { CheckResult } from "../../../lab/verify/checks/verify.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { eventually } from "../../support/assertions.ts";
import { beginPulumi } from "../../support/environment/begin.ts";
import {
  type Environment,
  explains,
  failures,
  makeEnvironment,
  recovers,
} from "../../support/environment/environment.ts";
import { plannedRecoverySteps, runRecoverAndAssert } from "../../support/environment/labCommand.ts";
import { assertSameEtcdData, containerOf, NODES, runOn } from "../../support/environment/onNode.ts";
import { PUT_ENDPOINT_BACK, TAKE_ENDPOINT } from "../../support/environment/storedEndpoint.ts";
import { unchanged } from "../../support/stacks/previews.ts";

/** How long all checks may take to pass again after a fault. */
const RECOVERY_MS = 90_000;

/**
 * Runs `pulumi up`, and sends the CLI SIGINT as soon as it starts to create an etcd member.
 * Asserts that the update failed before it reached the quorum step.
 */
async function interrupt(lab: Environment): Promise<void> {
  const up = beginPulumi(lab, "up");
  await up.began("creating", /:Command::etcd-docker-node2@/);
  process.kill(up.pid, "SIGINT");
  assert.notEqual(await up.ended, 0);
  assert.ok(!up.has(/:Command::etcd-quorum@/));
}

describe("faults in an environment with the overlay lab", function () {
  this.timeout(400_000);
  let lab: Environment;
  const networkId = () =>
    runOn(lab, 1, "docker", "network", "inspect", "--format", "{{.Id}}", "demo");

  const etcdctl = (node: number, ...args: string[]) =>
    runOn(lab, node, "env", "ETCDCTL_API=3", "etcdctl", ...args);
  const start = () =>
    run(process.execPath, ["lab/start.ts", lab.name], {
      cwd: PROJECT,
      env: lab.env,
      timeoutMs: 300_000,
    });

  /** The ids of all checks that have failed in any test so far. */
  const broken = new Set<string>();
  const noted = (results: readonly CheckResult[]): string[] => {
    const failed = failures(results);
    for (const id of failed) broken.add(id);
    return failed;
  };

  before(async () => {
    lab = await makeEnvironment({ labs: ["overlay"] });
  });
  after(() => lab.remove());

  it("completes a second update after SIGINT stopped the first one during the etcd step", async () => {
    await interrupt(lab);
    await lab.stack.up();
    await assertSameEtcdData(lab);
  });

  it("recovers automatically with the same network after one node crashes and restarts", async () => {
    const before = await networkId();
    await run("docker", ["kill", containerOf(lab, 2)]);
    const failed = noted(await lab.verify());
    assert.ok(
      failed.includes("9.3-health-docker-node1") && failed.includes("9.8-name-test13"),
      failed.join(),
    );
    await explains(lab, "9.8-name-test13", "ssh docker-node2");
    await run("docker", ["start", containerOf(lab, 2)]);
    await recovers(lab, RECOVERY_MS);
    assert.equal(await networkId(), before);
  });

  it("recovers automatically with the same network and etcd keys after both nodes restart at once", async () => {
    await etcdctl(1, "put", "kept", "yes");
    const before = await networkId();
    await run("docker", ["stop", containerOf(lab, 1), containerOf(lab, 2)]);
    const results = await lab.verify();
    assert.equal(noted(results).length, results.length, "nothing passes while both are off");
    await run("docker", ["start", containerOf(lab, 1), containerOf(lab, 2)]);
    await recovers(lab, RECOVERY_MS);
    assert.equal(await networkId(), before);
    for (const node of [1, 2])
      assert.equal(await etcdctl(node, "get", "--print-value-only", "kept"), "yes");
    await unchanged(lab);
  });

  it("npm start restarts both nodes with their etcd keys after they were stopped and their LAN was removed", async () => {
    const before = await networkId();
    await run("docker", ["stop", containerOf(lab, 1), containerOf(lab, 2)]);
    await run("docker", ["network", "rm", `dockernet-${lab.name}-overlay-lan`]);
    await start();
    assert.equal(await networkId(), before);
    assert.equal(await etcdctl(2, "get", "--print-value-only", "kept"), "yes");
  });

  it("npm start restores the etcd keys, network and containers after both nodes were removed manually", async () => {
    const before = await networkId();
    const container = await runOn(lab, 2, "docker", "inspect", "--format", "{{.Id}}", "test13");
    await run("docker", ["rm", "--force", "--volumes", containerOf(lab, 1), containerOf(lab, 2)]);
    await start();
    assert.equal(await networkId(), before);
    assert.equal(
      await runOn(lab, 2, "docker", "inspect", "--format", "{{.Id}}", "test13"),
      container,
    );
    assert.equal(await etcdctl(1, "get", "--print-value-only", "kept"), "yes");
    await unchanged(lab, { refresh: true });
  });

  it("npm start repairs the environment after one node was stopped and the other was removed", async () => {
    await run("docker", ["stop", containerOf(lab, 1)]);
    await run("docker", ["rm", "--force", containerOf(lab, 2)]);
    await start();
    assert.equal(await etcdctl(2, "get", "--print-value-only", "kept"), "yes");
  });

  it("restarts running containers but not stopped containers when a node's engine restarts", async () => {
    const create = "docker run --detach --restart unless-stopped --network none";
    const script = `image=$(docker inspect --format '{{.Image}}' test13)
      for each in on off; do ${create} --name $each $image sleep 1000; done
      docker stop --time 0 off; systemctl restart docker
      docker ps --all --format '{{.Names}} {{.State}}' | sort; docker rm --force on off`;
    const printed = await runOn(lab, 2, "sh", "-c", script);
    assert.match(printed, /^off exited\non running\ntest13 running$/m);
  });

  it("recovers automatically when an engine's shutdown left a container's stale endpoint in the cluster store", async () => {
    const since = `--since=@${Math.floor(Date.now() / 1000)}`;
    const stop = "systemctl stop docker.socket docker.service";
    const script = `${TAKE_ENDPOINT}; ${stop}; ${PUT_ENDPOINT_BACK}; systemctl start docker.service`;
    await runOn(lab, 2, "sh", "-c", script);
    await recovers(lab, RECOVERY_MS);
    assert.match(
      await runOn(lab, 2, "journalctl", "-u", "docker", since),
      /endpoint with name test13 already exists/,
    );
  });

  it("reports the lost quorum when an etcd member stops, keeps containers connected, and recovers by starting only that member", async () => {
    const containers = () => runOn(lab, 2, "docker", "ps", "--quiet");
    const before = await containers();
    const unit = `dockernet-etcd-${NODES[1]}`;
    await runOn(lab, 2, "systemctl", "stop", unit);
    try {
      const failed = noted(await lab.verify());
      await explains(lab, "9.3-health-docker-node1", "etcd-quorum docker-node1");
      for (const id of [
        "9.1-version",
        "9.2-member-docker-node2",
        "9.3-health-docker-node1",
        "9.3-health-docker-node2",
      ]) {
        assert.ok(failed.includes(id), `${id} among ${failed.join()}`);
      }
      assert.ok(!failed.some((id) => /^9\.8-(name|full)/.test(id)), failed.join());
      await explains(lab, "9.2-member-docker-node2", "etcd-stopped docker-node2");
      await explains(lab, "9.3-health-docker-node1", "etcd-silent docker-node2");
      await runRecoverAndAssert(lab, "member-stopped");
      assert.equal(await containers(), before);
    } finally {
      await runOn(lab, 2, "systemctl", "start", unit);
    }
  });

  it("detects an engine that lost its cluster store setting, and recovers once the setting is back", async () => {
    const dropIn = "/etc/systemd/system/docker.service.d/zz-dockernet-cluster-store.conf";
    const restart = "systemctl daemon-reload; systemctl restart docker";
    await runOn(lab, 2, "sh", "-c", `mv ${dropIn} /root/; ${restart}`);
    try {
      const failed = noted(await lab.verify());
      for (const id of [
        "9.4-store-docker-node2",
        "9.5-shared",
        "9.6-stored-docker-node2",
        "9.7-duplicate",
      ]) {
        assert.ok(failed.includes(id), `${id} among ${failed.join()}`);
        await explains(lab, id, "engine-store docker-node2");
      }
    } finally {
      await runOn(lab, 2, "sh", "-c", `mv /root/${basename(dropIn)} ${dropIn}; ${restart}`);
    }
    await recovers(lab, RECOVERY_MS);
  });

  it("fails only the isolation check when the outsider container is connected to the overlay network", async () => {
    await runOn(lab, 1, "docker", "network", "connect", "demo", "outsider");
    assert.deepEqual(noted(await lab.verify()), ["9.8-outsider"]);
    await explains(lab, "9.8-outsider", "container-network outsider demo");
    await runOn(lab, 1, "docker", "network", "disconnect", "demo", "outsider");
    assert.deepEqual(failures(await lab.verify()), []);
  });

  it("detects that etcd no longer has the overlay network's record", async () => {
    const id = await networkId();
    const etcdctl = ["env", "ETCDCTL_API=2", "etcdctl"];
    const key = `/docker/network/v1.0/network/${id}/`;
    const value = await runOn(lab, 1, ...etcdctl, "get", key);
    await runOn(lab, 1, ...etcdctl, "set", key, value.replaceAll(id, id.replace(/./g, "0")));
    const failed = noted(await lab.verify());
    await explains(lab, "9.6-stored-docker-node1", "etcd-network demo").finally(() =>
      runOn(lab, 1, ...etcdctl, "set", key, value),
    );
    for (const each of NODES) assert.ok(failed.includes(`9.6-stored-${each}`), failed.join());
    await recovers(lab, RECOVERY_MS);
  });

  it("recreates a removed container although a user's containers took the first free addresses meanwhile", async () => {
    const image = await runOn(lab, 2, "docker", "inspect", "--format", "{{.Image}}", "test13");
    const joins = (name: string) =>
      `docker run --detach --name ${name} --network demo ${image} sleep 1000`;
    try {
      await runOn(
        lab,
        2,
        "sh",
        "-euc",
        `${joins("mine")}; docker rm --force test13; ${joins("also-mine")}`,
      );
      await start();
    } finally {
      await runOn(lab, 2, "docker", "rm", "--force", "mine", "also-mine");
    }
  });

  it("lab recover first repairs the engine's gossip, then recreates a container that was removed manually", async () => {
    await runOn(lab, 1, "docker", "rm", "--force", "test12");
    const failed = noted(await lab.verify());
    assert.ok(
      failed.includes("9.7-duplicate") && failed.includes("9.8-name-test12"),
      failed.join(),
    );
    await explains(lab, "9.8-name-test12", "container-missing test12");
    assert.equal((await plannedRecoverySteps(lab))[0], "engine-gossip");
    await runRecoverAndAssert(lab);
  });

  it("has seen every check fail in at least one of the tests above", async () => {
    const ids = (await lab.verify()).map(({ check }) => check.id);
    assert.deepEqual(
      ids.filter((id) => !broken.has(id)),
      [],
    );
  });

  it("lab recover repairs the environment after a node was removed manually", async () => {
    await run("docker", ["rm", "--force", "--volumes", containerOf(lab, 2)]);
    await runRecoverAndAssert(lab);
  });

  it("refuses a new LAN subnet, which would replace the nodes and lose their data", async () => {
    lab.settle({
      labs: ["overlay"],
      overlay: { subnet: defaultSubnet({ project: "dockernet", stack: lab.name }, 9) },
    });
    await assert.rejects(lab.stack.up(), /docker-node1 would be replaced and lose its data/);
    lab.settle({ labs: ["overlay"] });
    await unchanged(lab, { refresh: true });
  });

  it("destroy removes everything although a node was already removed manually", async () => {
    await run("docker", ["rm", "--force", "--volumes", containerOf(lab, 2)]);
    await lab.stack.destroy();
    assert.deepEqual(await lab.objects(), []);
  });

  it("lab recover completes a first update that SIGKILL stopped when only the second member had data", async () => {
    const up = beginPulumi(lab, "up");
    // The first member waits for the lock on etcd's programs.
    const holdLock = [
      "exec",
      "--detach",
      containerOf(lab, 1),
      "flock",
      "/usr/local",
      "sleep",
      "600",
    ];
    await up.began("creating", /:Command::docker-node1$/);
    await run("docker", holdLock);
    const dataOf = (node: number) =>
      runOn(lab, node, "ls", `/var/lib/dockernet-etcd-docker-node${node}/data/member`);
    await eventually(() => dataOf(2), 200_000, 500);
    process.kill(-up.pid, "SIGKILL");
    await up.ended;
    // The restart ends the waiting script and the lock together.
    await run("docker", ["restart", "--time", "0", containerOf(lab, 1)]);
    await eventually(() => runOn(lab, 1, "systemctl", "is-active", "ssh"), 60_000, 500);
    await assert.rejects(dataOf(1));
    // A killed update leaves behind Pulumi's lock, pending operations and, rarely, an empty state
    // file.
    await runRecoverAndAssert(lab);
    await assertSameEtcdData(lab);
    await unchanged(lab);
  });
});
