import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { HostScript } from "../../../components/host/HostScript.ts";
import { SshKey } from "../../../components/host/SshKey.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { PracticeVm } from "../../../components/practice/PracticeVm.ts";
import { VmDisk } from "../../../components/practice/VmDisk.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { eventually } from "../../support/assertions.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

const FILE = new URL("../../support/hosts/file.sh", import.meta.url);

describe("a virtual machine as a practice node", function () {
  this.timeout(900_000);
  const { name, subnet, work, keyFile } = workshop("vt");
  const folder = `/var/lib/dockernet-vms/${name}`;
  const address = hostAddress(subnet, 11);
  let stack: TestStack;
  let diskSuffix = "";

  before(async () => {
    stack = await inlineStack("practice-vm", "test", work);
  });
  after(() => stack.destroy());

  const program: PulumiFn = async () => {
    const network = new BridgeNetwork("lan", {
      networkName: name,
      subnet,
      labels: { "dockernet.test": name },
    });
    const node = new ServiceImage("node", { source: imageSource("node", "debian") });
    const image = new ServiceImage(
      "vm",
      { source: imageSource("vm", "debian") },
      { dependsOn: node },
    ).imageId;
    const { folder: disk, acceleration } = new VmDisk("vm-disk", { image });
    const userKey = new SshKey("user-key", { file: keyFile });
    const vm = new PracticeVm("vm", {
      vmName: name,
      hostname: "docker-node1",
      disk: disk.apply((path) => path + diskSuffix),
      acceleration,
      network: network.networkName,
      tapName: name,
      address,
      userKey,
      owner: "practice-vm/test",
    });
    const variables = { FILE: "/root/made", TEXT: "by lab", JOURNAL: "/root/journal" };
    new HostScript("as-lab", { host: vm.userHost, script: FILE, variables });
    return { engineVersion: vm.engineVersion, hostKey: vm.host.connection.hostKey };
  };
  const onVm = async (...command: string[]) => {
    const { hostKey } = await stack.outputs();
    const options = [
      "-F",
      "/dev/null",
      "-i",
      keyFile,
      "-o",
      "BatchMode=yes",
      "-o",
      "UserKnownHostsFile=/dev/null",
    ];
    const pinned = `KnownHostsCommand=/usr/bin/env echo %H ${hostKey?.value}`;
    return run("ssh", [
      ...options,
      "-o",
      pinned,
      "-o",
      "ConnectTimeout=20",
      `root@${address}`,
      ...command,
    ]);
  };
  /** Lists the VM's processes on the test machine: its supervisor script and QEMU. */
  const processes = async () =>
    (await runOrUndefined("pgrep", ["-af", folder]))?.split("\n").filter(Boolean) ?? [];
  const qemu = async () =>
    (await runOrUndefined("pgrep", ["-f", `^qemu-system-x86_64 -name ${name} `]))?.trim();

  it("boots with systemd, sshd and its own engine, and runs a script as a user with sudo", async () => {
    await stack.up({ program });
    const { engineVersion } = await stack.outputs();
    assert.equal(
      await onVm("docker", "version", "--format", "'{{.Server.Version}}'"),
      engineVersion?.value,
    );
    assert.equal(await onVm("cat", "/root/made"), "by lab");
    assert.equal(await onVm("hostname"), "docker-node1");
    assert.notEqual(await onVm("uname", "-r"), await run("uname", ["-r"]));
  });

  it("keeps its private host key out of process arguments and the state, and lets only root read its files", async () => {
    assert.equal((await processes()).length, 2);
    assert.doesNotMatch((await processes()).join("\n"), /PRIVATE KEY/);
    const state = readFileSync(join(work, ".pulumi", "stacks", "practice-vm", "test.json"), "utf8");
    assert.equal(state.includes("PRIVATE KEY"), false);
    assert.equal(await run("stat", ["--format", "%a %U", folder]), "700 root");
  });

  it("shows no change in a second preview", async () => {
    await unchanged({ stack }, { program });
  });

  it("hides the cx16 CPU flag from an emulated kernel, but does not restart a running VM just to apply that", async () => {
    const file = join(folder, "arguments");
    const wanted = readFileSync(file, "utf8");
    const before = await qemu();
    assert.equal(/\bcx16\b/.test(await onVm("cat", "/proc/cpuinfo")), /^kvm$/m.test(wanted));

    writeFileSync(file, wanted.replace(" clearcpuid=cx16", ""));
    // Adding a slash to the disk's path changes an input, so the VM's script runs again, as it does
    // after a dockernet upgrade.
    diskSuffix = "/";
    await stack.up({ program });
    assert.equal(await qemu(), before);
    assert.equal(readFileSync(file, "utf8"), wanted);
  });

  it("restarts automatically and keeps its disk after QEMU is killed", async () => {
    await onVm("sync");
    const before = await qemu();
    await run("kill", ["-KILL", before ?? "none"]);
    const runsAgain = async () =>
      assert.ok(![undefined, before].includes(await qemu()), "QEMU is not started again");
    await eventually(runsAgain, 10_000);
    // Replace the vm-ready command to wait until the VM has booted. No other resource has changed,
    // so a plain update would not wait.
    await stack.up({ program, replace: ["**:Command::vm-ready"] });
    assert.equal(await onVm("cat", "/root/made"), "by lab");
    await unchanged({ stack }, { program });
  });

  it("is started by the next update after both QEMU and its supervisor are killed", async () => {
    const pids = (await processes()).map((line) => line.split(" ")[0] ?? "");
    await run("kill", ["-KILL", ...pids]);
    await stack.up({ program });
    assert.equal(await onVm("cat", "/root/made"), "by lab");
  });

  it("leaves no process, network interface or disk after destroy", async () => {
    await stack.destroy();
    assert.deepEqual(await processes(), []);
    assert.equal(existsSync(`/sys/class/net/${name}`), false);
    assert.equal(existsSync(folder), false);
  });
});
