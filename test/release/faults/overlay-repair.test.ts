import assert from "node:assert/strict";
import { basename } from "node:path";
import { defaultSubnet } from "../../../components/lib/util/identity.ts";
import { run } from "../../../components/lib/util/run.ts";
import type { CheckResult } from "../../../lab/verify/checks/verify.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { beginPulumi } from "../../support/environment/begin.ts";
import {
  type Environment,
  explains,
  failures,
  makeEnvironment,
  recovers,
} from "../../support/environment/environment.ts";
import { planned, recovered } from "../../support/environment/labCommand.ts";
import { containerOf, NODES, runOn } from "../../support/environment/onNode.ts";
import { PUT_ENDPOINT_BACK, TAKE_ENDPOINT } from "../../support/environment/storedEndpoint.ts";
import { unchanged } from "../../support/stacks/previews.ts";

/** Time for all checks to pass again. */
const RECOVERY_MS = 90_000;

/**
 * Runs `pulumi up`, and sends it a signal as soon as a member of the cluster is being created.
 * Asserts that it got no quorum.
 */
async function interrupt(lab: Environment, signal: NodeJS.Signals): Promise<void> {
  const up = beginPulumi(lab, "up");
  await up.began("creating", /:Command::etcd-docker-node2@/);
  process.kill(signal === "SIGKILL" ? -up.pid : up.pid, signal);
  assert.notEqual(await up.ended, 0);
  assert.ok(!up.has(/:Command::etcd-quorum@/));
}

describe("an environment with the overlay lab that breaks", function () {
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

  /** Checks that failed in some test. */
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

  it("comes up after SIGINT stopped the first up during the etcd step", async () => {
    await interrupt(lab, "SIGINT");
    await lab.stack.up();
  });

  it("recovers by itself when one node crashes, with the same network", async () => {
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

  it("recovers by itself when both nodes restart at once, with the same network and keys, and is unchanged", async () => {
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

  it("is started again by npm start after both nodes were stopped and their LAN was pruned, with its keys", async () => {
    const before = await networkId();
    await run("docker", ["stop", containerOf(lab, 1), containerOf(lab, 2)]);
    await run("docker", ["network", "rm", `dockernet-${lab.name}-overlay-lan`]);
    await start();
    assert.equal(await networkId(), before);
    assert.equal(await etcdctl(2, "get", "--print-value-only", "kept"), "yes");
  });

  it("comes back with its keys, network and containers by npm start after both nodes were removed by hand", async () => {
    const [before, container] = [
      await networkId(),
      await runOn(lab, 2, "docker", "inspect", "--format", "{{.Id}}", "test13"),
    ];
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

  it("is repaired by npm start after one node was stopped and the other one removed", async () => {
    await run("docker", ["stop", containerOf(lab, 1)]);
    await run("docker", ["rm", "--force", containerOf(lab, 2)]);
    await start();
    assert.equal(await etcdctl(2, "get", "--print-value-only", "kept"), "yes");
  });

  it("starts the containers again that ran when the engine is restarted after an up, and no other", async () => {
    const create = "docker run --detach --restart unless-stopped --network none";
    const script = `image=$(docker inspect --format '{{.Image}}' test13)
      for each in on off; do ${create} --name $each $image sleep 1000; done
      docker stop --time 0 off; systemctl restart docker
      docker ps --all --format '{{.Names}} {{.State}}' | sort; docker rm --force on off`;
    const printed = await runOn(lab, 2, "sh", "-c", script);
    assert.match(printed, /^off exited\non running\ntest13 running$/m);
  });

  it("recovers by itself when a stop without a quorum has left a container's endpoint in the store", async () => {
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

  it("reports the lost quorum when a member stops, while containers still reach each other, and only starts it", async () => {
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
      await recovered(lab, "member-stopped");
      assert.equal(await containers(), before);
    } finally {
      await runOn(lab, 2, "systemctl", "start", unit);
    }
  });

  it("detects an engine without its store, and with it again", async () => {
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

  it("detects an outsider that was connected to the network, and nothing else", async () => {
    await runOn(lab, 1, "docker", "network", "connect", "demo", "outsider");
    assert.deepEqual(noted(await lab.verify()), ["9.8-outsider"]);
    await explains(lab, "9.8-outsider", "container-network outsider demo");
    await runOn(lab, 1, "docker", "network", "disconnect", "demo", "outsider");
    assert.deepEqual(failures(await lab.verify()), []);
  });

  it("detects a network that etcd has lost", async () => {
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

  it("recreates a container beside a user's own, which got the first free addresses while it was gone", async () => {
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

  it("recreates a container that was removed by hand, once the engine has no thread in its network namespace", async () => {
    await runOn(lab, 1, "docker", "rm", "--force", "test12");
    const failed = noted(await lab.verify());
    assert.ok(
      failed.includes("9.7-duplicate") && failed.includes("9.8-name-test12"),
      failed.join(),
    );
    await explains(lab, "9.8-name-test12", "container-missing test12");
    assert.equal((await planned(lab))[0], "engine-gossip");
    await recovered(lab);
  });

  it("had every check fail in at least one of these tests", async () => {
    const ids = (await lab.verify()).map(({ check }) => check.id);
    assert.deepEqual(
      ids.filter((id) => !broken.has(id)),
      [],
    );
  });

  it("is repaired by lab recover after a node was removed by hand", async () => {
    await run("docker", ["rm", "--force", "--volumes", containerOf(lab, 2)]);
    await recovered(lab);
  });

  it("refuses another LAN, on which the nodes would be empty", async () => {
    lab.settle({
      labs: ["overlay"],
      overlay: { subnet: defaultSubnet({ project: "dockernet", stack: lab.name }, 9) },
    });
    await assert.rejects(lab.stack.up(), /docker-node1 would be replaced and lose its data/);
    lab.settle({ labs: ["overlay"] });
    await unchanged(lab, { refresh: true });
  });

  it("is destroyed without a node that was removed by hand", async () => {
    await run("docker", ["rm", "--force", "--volumes", containerOf(lab, 2)]);
    await lab.stack.destroy();
    assert.deepEqual(await lab.objects(), []);
  });

  it("is brought up by lab recover after SIGKILL stopped an up during the etcd step, and then shows no change", async () => {
    await interrupt(lab, "SIGKILL");
    // The killed run leaves its lock, pending operations, and once in many runs an empty state.
    await recovered(lab);
    await unchanged(lab);
  });
});
