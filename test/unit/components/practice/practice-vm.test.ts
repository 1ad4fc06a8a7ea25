import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { SshKey } from "../../../../components/host/SshKey.ts";
import { PracticeVm, type PracticeVmArgs } from "../../../../components/practice/PracticeVm.ts";
import { VmDisk } from "../../../../components/practice/VmDisk.ts";
import { builtImage, imageSource } from "../../../../stacks/environment/images.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  settled,
} from "../../../support/stacks/registered.ts";

const LOCAL = "command:local:Command";

describe("practice nodes that are virtual machines", () => {
  let seen: Registered[];
  beforeEach(async () => {
    seen = await recordResources();
  });

  const vm = (more: Partial<PracticeVmArgs> = {}) =>
    new PracticeVm("node1", {
      vmName: "docker-node1",
      hostname: "docker-node1",
      disk: "/cache/vm/1",
      acceleration: "tcg",
      network: "lan",
      tapName: "vm-node1",
      address: "10.0.0.11",
      userKey: new SshKey("user-key", { file: "/keys/id_ed25519" }),
      owner: "dockernet/practice",
      ...more,
    });
  /** Returns a script's text, which is wrapped as a secret if any of its variables is secret. */
  const textOf = (stdin: unknown): string =>
    typeof stdin === "string" ? stdin : String((stdin as { value: string }).value);

  it("PracticeVm runs a local script with default sizes, and exposes an SSH host like PracticeNode", async () => {
    const made = vm();
    await settled(seen);
    const { kind, resource, sudo, storage } = made.host;
    assert.deepEqual(
      [kind, resource instanceof pulumi.CustomResource, sudo, storage],
      ["ssh", true, undefined, undefined],
    );
    assert.deepEqual([made.userHost.connection.user, made.userHost.sudo], ["lab", true]);
    const { stdin, create } = inputsOf(seen, LOCAL, "node1");
    assert.equal(create, "timeout -k 30 300 sh -s -- up");
    assert.match(textOf(stdin), /^NEIGHBOURS=''$/m);
    for (const line of [
      "ACCELERATION='tcg'",
      "MEMORY_MIB='1024'",
      "CPUS='1'",
      "DISK_MIB='8192'",
      "OWNER='dockernet/practice'",
    ]) {
      assert.ok(textOf(stdin).split("\n").includes(line), line);
    }
  });

  it("PracticeVm is replaced if its disk or address changes, but not for more memory or CPUs", async () => {
    const triggers = [];
    for (const more of [
      {},
      { memoryMiB: 2048, cpus: 2 },
      { address: "10.0.0.12" },
      { disk: "/cache/vm/2" },
    ]) {
      const all = await recordResources();
      vm(more);
      await settled(all);
      triggers.push(JSON.stringify(inputsOf(all, LOCAL, "node1").triggers));
    }
    const [first, ...others] = triggers;
    assert.deepEqual(
      others.map((each) => each === first),
      [true, false, false],
    );
  });

  it("PracticeVm waits 60 s for the VM, or 600 s under emulation, with a script tied to the VM's id", async () => {
    vm();
    await settled(seen);
    const { stdin, create } = inputsOf(seen, LOCAL, "node1-ready");
    assert.match(String(stdin), /^ID='node1-id'$/m);
    assert.match(String(stdin), /^WITHIN='60'$/m);
    assert.match(String(stdin), /^EMULATED_WITHIN='600'$/m);
    assert.equal(create, "timeout -k 30 630 sh -s -- up");
  });

  it("VmDisk passes its image to its script, and the VM image is based on the practice node image", async () => {
    new VmDisk("vm-disk", { image: "sha256:1" });
    await settled(seen);
    assert.match(String(inputsOf(seen, LOCAL, "vm-disk").stdin), /^IMAGE='sha256:1'$/m);
    const source = imageSource("vm", "debian");
    assert.equal("base" in source && source.base, builtImage("node", "debian"));
  });
});
