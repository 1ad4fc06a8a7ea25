import assert from "node:assert/strict";
import { interfaceName, ownerOf } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { explain, explainBetweenObjects } from "../../../lab/commands/explain/explain.ts";
import type { Outputs } from "../../../lab/verify/declared/outputs.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { eventually } from "../../support/assertions.ts";
import { reportedFaults } from "../../support/environment/accusations.ts";
import { noticesEachCutOff } from "../../support/environment/cutOff.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
  recovers,
} from "../../support/environment/environment.ts";
import { assertLessonOutput } from "../../support/lessons/shown.ts";
import { unchanged } from "../../support/stacks/previews.ts";

describe("an environment with the macvlan lab", function () {
  this.timeout(180_000);
  let lab: Environment;
  let outputs: Outputs;
  let parent: string;
  let owner: string;
  const named = (base: string) => `dockernet-${lab.name}-${base}`;
  const inspect = (base: string, format: string) =>
    run("docker", ["inspect", "--format", format, named(base)]);
  /** Runs a command as root in a container's network namespace. */
  const inside = async (base: string, ...command: string[]) =>
    run("nsenter", ["--net", "--target", await inspect(base, "{{.State.Pid}}"), ...command]);
  const tell = async (object: string) => (await explain(lab.name, outputs, object)).text;
  const links = async () => {
    const all = JSON.parse(await run("ip", ["-j", "link", "show"])) as {
      ifname: string;
      ifalias?: string;
    }[];
    return all.filter(({ ifname }) => ifname === parent);
  };

  before(async () => {
    lab = await makeEnvironment({ labs: ["macvlan"] });
    const identity = { project: "dockernet", stack: lab.name };
    parent = interfaceName(identity, "veth-lan");
    owner = ownerOf(identity);
    await lab.stack.up();
    outputs = await lab.outputs();
  });
  after(async () => {
    await lab.remove();
    // Wait for the veth pair to disappear. The kernel deletes a network namespace and its veth end
    // some time after the namespace's last process has exited.
    await eventually(async () => assert.deepEqual(await links(), []), 10_000);
  });

  it("passes its checks, and previews no changes with or without a refresh", async () => {
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.length, 20);
    for (const options of [{}, { refresh: true }]) await unchanged(lab, options);
  });

  it("creates one parent interface with the owner mark as its alias, and gives each container its own MAC address", async () => {
    assert.deepEqual(
      (await links()).map(({ ifalias }) => ifalias),
      [owner],
    );
    const macs = await Promise.all(
      ["mac1", "mac2"].map((base) =>
        run("docker", ["exec", named(base), "cat", "/sys/class/net/eth0/address"]),
      ),
    );
    macs.push(await run("cat", [`/sys/class/net/${parent}/address`]));
    assert.equal(new Set(macs).size, 3);
  });

  it("describes the network, a container and their paths in `lab explain`, and reports no fault for any object", async () => {
    assert.deepEqual(await reportedFaults(lab.name, outputs), []);
    assert.match(
      await tell("macvlan-net"),
      new RegExp(`^Parent: +${parent} up .*, veth; it cannot reach`, "m"),
    );
    assert.match(await tell("mac1"), new RegExp(`mac1 eth0 +macvlan.* ${parent} .*lan eth0 `, "s"));
    const way = async (from: string, to: string) =>
      (await explainBetweenObjects(lab.name, outputs, from, to)).text;
    assert.match(
      await way("mac1", "mac2"),
      new RegExp(`mac1 eth0 .* ${parent} .*mac2 eth0 .*none found`, "s"),
    );
    assert.match(
      await way("mac1", "lan"),
      new RegExp(`mac1 eth0 .* ${parent} .*lan eth0 .*none found`, "s"),
    );
    assert.match(await way("host", "mac1"), new RegExp(`not reach .* parent ${parent}`));
  });

  it("fails a check whenever any one container's incoming packets are dropped", () =>
    noticesEachCutOff(lab));

  it("fails only the affected checks, and names the mode, when a macvlan interface is switched to private mode", async () => {
    await inside("mac1", "ip", "link", "set", "dev", "eth0", "type", "macvlan", "mode", "private");
    assert.deepEqual(failures(await lab.verify()).sort(), [
      "10.1-mac-mac1",
      "10.2-ping-mac1",
      "10.2-ping-mac2",
    ]);
    assert.match(await tell("10.2-ping-mac2"), /eth0 .*-mac1 .*mode private/);
    await inside("mac1", "ip", "link", "set", "dev", "eth0", "type", "macvlan", "mode", "bridge");
    await recovers(lab, 60_000);
  });

  it("fails only the address and source checks when a container sends from a second address", async () => {
    const address = await inspect(
      "mac1",
      "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}",
    );
    // The original address stays on eth0, but the new route gives packets to the LAN a different
    // source address.
    const other = address.replace(/\d+$/, "140");
    const block = address.replace(/\d+$/, "0/24");
    await inside("mac1", "ip", "address", "add", `${other}/32`, "dev", "eth0");
    await inside(
      "mac1",
      "ip",
      "route",
      "replace",
      block,
      "dev",
      "eth0",
      "scope",
      "link",
      "src",
      other,
    );
    assert.deepEqual(failures(await lab.verify()).sort(), [
      "10.1-address-mac1",
      "10.3-source-mac1",
    ]);
    await inside(
      "mac1",
      "ip",
      "route",
      "replace",
      block,
      "dev",
      "eth0",
      "scope",
      "link",
      "src",
      address,
    );
    await inside("mac1", "ip", "address", "delete", `${other}/32`, "dev", "eth0");
    await recovers(lab, 60_000);
  });

  it("reports macvlan interfaces that vanished with their parent, and recovers when their containers restart", async () => {
    await run("docker", ["restart", named("lan")]);
    const lost = ["mac1", "mac2"].flatMap((base) => [
      ...["10.1-address", "10.1-mac", "10.2-ping", "10.3-ping", "10.3-source"].map(
        (id) => `${id}-${base}`,
      ),
    ]);
    const found = failures(await lab.verify());
    assert.deepEqual(
      lost.filter((id) => !found.includes(id)),
      [],
    );
    assert.match(await tell("mac1"), /-mac1 .*no macvlan interface/);
    await run("docker", ["restart", named("mac1"), named("mac2")]);
    await recovers(lab, 60_000);
    await unchanged(lab);
  });

  it("fails the isolation checks, and names the interface, when the host reaches a container through its own macvlan interface", async () => {
    const shim = `shim-${lab.name.slice(-6)}`;
    const address = await inspect(
      "mac1",
      "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}",
    );
    await run("ip", ["link", "add", shim, "link", parent, "type", "macvlan", "mode", "bridge"]);
    try {
      await run("ip", ["link", "set", "dev", shim, "up"]);
      await run("ip", [
        "route",
        "add",
        `${address}/32`,
        "dev",
        shim,
        "src",
        address.replace(/\d+$/, "1"),
      ]);
      assert.deepEqual(failures(await lab.verify()).sort(), ["10.4-apart-mac1", "10.4-back-mac1"]);
      assert.match(
        await tell("10.4-apart-mac1"),
        new RegExp(`this host .*macvlan interface ${shim} `),
      );
    } finally {
      await runOrUndefined("ip", ["link", "delete", shim]);
    }
    await recovers(lab, 60_000);
  });

  it("prints the output that docs/course/macvlan.md shows for each command", () =>
    assertLessonOutput("macvlan", lab)).timeout(400_000);

  it("recreates the macvlan containers when the `lan` container, which holds the parent's veth peer, is replaced", async () => {
    const before = await inspect("mac1", "{{.Id}}");
    await lab.stack.up({ replace: ["**/container:Container::lan"] });
    await recovers(lab, 60_000);
    assert.notEqual(await inspect("mac1", "{{.Id}}"), before);
    await unchanged(lab);
  });
});
