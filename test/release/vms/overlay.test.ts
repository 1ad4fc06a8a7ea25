import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { run } from "../../../components/internal/util/run.ts";
import { runOverSsh } from "../../../lab/hosts/overSsh.ts";
import { identityOf } from "../../../lab/verify/declared/ours.ts";
import { vmInterface, vmName } from "../../../stacks/environment/unlabelled.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import { labCommand, plannedRecoverySteps } from "../../support/environment/labCommand.ts";
import { unchanged } from "../../support/stacks/previews.ts";

/** How long a VM may take to reboot and start its services. */
const REBOOT_MS = 600_000;
const PAUSE_MS = 10_000;
/** How long an SSH login and a short script may take on a VM without hardware acceleration. */
const SCRIPT_MS = 120_000;

describe("an environment with the overlay lab, on two virtual machines", function () {
  this.timeout(1_800_000);
  let lab: Environment;

  before(async () => {
    lab = await makeEnvironment(
      { labs: ["overlay"], guardPorts: true, overlay: { practiceNodes: "vm" } },
      "vmtest",
    );
  });
  after(() => lab.remove());

  const onNode = async (name: string, script: string): Promise<string> => {
    const access = (await lab.outputs()).hosts[name];
    return runOverSsh(access ?? assert.fail(`no host ${name}`), script, { timeoutMs: SCRIPT_MS });
  };
  const bootOf = (name: string) => onNode(name, "cat /proc/sys/kernel/random/boot_id");

  it("comes up, and passes its checks", async () => {
    await lab.stack.up();
    const all = await lab.verify();
    const wrong = all
      .filter(({ passed }) => !passed)
      .map(({ check, actual }) => `${check.id}: ${actual}`);
    assert.deepEqual(wrong, []);
    assert.equal(all.length, 19);
  });

  it("gives each VM a separate kernel and machine ID, and each VM resolves both host names", async () => {
    const script =
      "cat /proc/sys/kernel/random/boot_id /etc/machine-id; getent hosts docker-node1 docker-node2 | wc -l";
    const [one, two] = await Promise.all(
      ["docker-node1", "docker-node2"].map((name) => onNode(name, script)),
    );
    const [first, second] = [one, two].map((text = "") => text.trim().split("\n"));
    for (const part of [0, 1]) assert.notEqual(first?.[part], second?.[part]);
    assert.deepEqual([first?.[2], second?.[2]], ["2", "2"]);
  });

  it("shows no change in a second preview", () => unchanged(lab));

  it("passes its checks again and has its port guard after a machine is rebooted", async () => {
    const boot = await bootOf("docker-node2");
    await onNode("docker-node2", "systemd-run --quiet --on-active=1 systemctl reboot");
    // Running the checks would take CPU time from the booting VM, so wait until its Docker engine
    // responds.
    const until = Date.now() + REBOOT_MS;
    for (let failed = ["not rebooted"]; failed.length > 0; await setTimeout(PAUSE_MS)) {
      assert.ok(Date.now() < until, `still failing: ${failed.join(", ")}`);
      const now = await onNode(
        "docker-node2",
        "docker info >/dev/null 2>&1 && cat /proc/sys/kernel/random/boot_id",
      ).catch(() => boot);
      if (now !== boot) failed = failures(await lab.verify());
    }
    assert.match(await onNode("docker-node2", "iptables -S INPUT"), /-j dockernet-guard/);
    await unchanged(lab);
  });

  it("lab recover restarts a VM whose QEMU and supervisor were killed, and etcd keeps an acknowledged write", async () => {
    await onNode("docker-node2", "ETCDCTL_API=3 etcdctl put kept yes");
    const folder = `/var/lib/dockernet-vms/${vmName(identityOf(lab.name), "docker-node2")}`;
    // Kill the supervisor first, or it would restart QEMU.
    for (const process of ["supervise[.]sh", "disk[.]qcow2"]) {
      const pid = await run("pgrep", ["-f", `${folder}/${process}`]);
      await run("kill", ["-KILL", pid]);
    }
    const inspected = await labCommand(lab, "inspect");
    assert.match(
      inspected.stdout,
      /docker-node2 .* stopped +none of its processes is running/,
      inspected.stderr,
    );
    assert.equal((await plannedRecoverySteps(lab))[0], "machine-stopped");
    const recovered = await labCommand(lab, "recover", "--yes");
    assert.match(
      recovered.stdout,
      / recovered: 19 passed, 0 failed/,
      recovered.stdout + recovered.stderr,
    );
    assert.equal(
      await onNode("docker-node2", "ETCDCTL_API=3 etcdctl get kept --print-value-only"),
      "yes",
    );
    await unchanged(lab);
  });

  it("leaves no process, network interface or disk after destroy", async () => {
    await lab.stack.destroy();
    const identity = identityOf(lab.name);
    for (const [index, node] of ["docker-node1", "docker-node2"].entries()) {
      const folder = `/var/lib/dockernet-vms/${vmName(identity, node)}`;
      assert.equal(existsSync(folder), false);
      assert.equal(await runOrUndefined("pgrep", ["-f", `${folder}/`]), undefined);
      assert.equal(existsSync(`/sys/class/net/${vmInterface(identity, index)}`), false);
    }
  });
});
