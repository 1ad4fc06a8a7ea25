import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { explain } from "../../../lab/commands/explain/explain.ts";
import { inspectTables } from "../../../lab/commands/terminal/inspectTables.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import { inspect } from "../../../lab/verify/inspect/inspect.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { reportedFaults } from "../../support/environment/accusations.ts";
import { type Environment, failures } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { assertKeepsRacingContainer } from "../../support/environment/latecomer.ts";
import { containerOf, NODES, runOn } from "../../support/environment/onNode.ts";
import { sharedEnvironment } from "../../support/environment/overlay.ts";
import { imagesFrom } from "../../support/images/origin.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { scratchFolder } from "../../support/workshop.ts";

/** The CA bundle that a Docker engine needs to verify a registry's TLS certificate. */
const CA_BUNDLE = "/etc/ssl/certs/ca-certificates.crt";

describe("an environment with the overlay lab, on practice nodes", function () {
  this.timeout(400_000);
  let lab: Environment;

  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("passes its checks, and a second preview shows no change", async () => {
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.filter(({ check }) => check.lab === "overlay").length, 19);
    for (const options of [{}, { refresh: true }]) await unchanged(lab, options);
  });

  it("has CA certificates on its nodes, although their base image has none", async () => {
    const listing = ["find", "/etc", "-path", CA_BUNDLE, "-size", "+0"];
    assert.equal(await runOn(lab, 1, ...listing), CA_BUNDLE);
    assert.equal(
      await run("docker", [
        "run",
        "--rm",
        "--network",
        "none",
        debianImage(imagesFrom()),
        ...listing,
      ]),
      "",
    );
  });

  it("does not remove a user's container that takes the name which the duplicate-name check is about to use", () =>
    assertKeepsRacingContainer(lab, "duplicate"));

  it("passes lab doctor, with one warning that two etcd members tolerate no failure", async () => {
    const findings = await runDoctor(lab.name, lab.env);
    // Ignore the direct-routing finding, which depends on the test machine's Docker engine.
    const [warning, ...others] = findings
      .filter(({ level, id }) => level !== "ok" && id !== "direct-routing")
      .map(({ on, what }) => `${on}: ${what}`);
    assert.match(warning ?? "", /^settings: 2 members tolerate 0 failures/);
    assert.deepEqual(others, []);
    for (const name of NODES) assert.ok(findings.some(({ on }) => on === name));
  });

  it("lab inspect lists the hosts, etcd members, networks, containers and overlay endpoints", async () => {
    const found = await inspect(lab.name, await lab.outputs());
    const label = `label=dockernet.stack=${lab.name}`;
    const here = (await run("docker", ["ps", "--format", "{{.Names}}", "--filter", label]))
      .split("\n")
      .sort();
    assert.ok(here.includes(containerOf(lab, 1)) && here.includes(containerOf(lab, 2)));
    assert.deepEqual(
      found.map(({ host, containers }) => [host, containers.map(({ name }) => name)]),
      [
        ["this host", here],
        [NODES[0], ["outsider", "test12"]],
        [NODES[1], ["test13"]],
      ],
    );
    const members = found.flatMap(({ member }) => (member ? [member] : []));
    assert.deepEqual(members.map(({ role }) => role).sort(), ["follower", "leader"]);
    const demo = found[1]?.networks.find(({ name }) => name === "demo");
    assert.equal(demo?.overlay?.mtu, 1450);
    assert.deepEqual(
      demo?.overlay?.fdb.map(({ host }) => host),
      [found[2]?.address],
    );
    const keys = found[1]?.keys.map(({ key }) => key) ?? [];
    assert.ok(keys.includes(`/docker/network/v1.0/network/${demo?.id}`), keys.join());
    const text = inspectTables(found);
    for (const line of [
      /^docker-node1 .*20\.10\..*etcd:\/\//m,
      /^demo +docker-node2 +overlay/m,
      /^test13 +docker-node2 +running/m,
    ]) {
      assert.match(text, line);
    }
  });

  it("lab explain reports no fault for any object", async () => {
    assert.deepEqual(await reportedFaults(lab.name, await lab.outputs()), []);
  });

  it("lab explain shows that an overlay container's packets use VXLAN and a bridge container's use NAT", async () => {
    const { text } = await explain(lab.name, await lab.outputs(), "test12");
    assert.match(text, /^test12 .*container .*docker-node1\b.* overlay\b.* running$/m);
    assert.match(text, /vxlan0 .*VXLAN \d+.*\n.*\n.* in UDP to \S+:4789/);
    const outsider = await explain(lab.name, await lab.outputs(), "outsider");
    assert.match(outsider.text, /NAT: -A POSTROUTING -s 172\.17\.0\.0\/16/);
  });

  it("lab explain describes a host, an etcd member, the overlay network and an interface", async () => {
    const outputs = await lab.outputs();
    const address = outputs.hosts[NODES[1]]?.address;
    for (const [object, row] of [
      [NODES[1], `Store: +etcd://${address}:2379`],
      [`member:${NODES[1]}`, "Quorum: .* 2 of 2 .*"],
      [`demo@${NODES[0]}`, `FDB: .* ${address}`],
      ["interface:eth0", `Is: +eth0 up ${address}/24, veth.*`],
    ] as const) {
      const { text, code } = await explain(lab.name, outputs, object);
      assert.match(text, new RegExp(`^${row}$`, "m"));
      assert.equal(code, 0, text);
    }
  });

  it("lab backup and lab restore --dry-run print their results as JSON with --json", async () => {
    const file = join(scratchFolder(), "etcd.tar");
    const taken = JSON.parse((await labCommand(lab, "backup", file, "--json")).stdout);
    assert.deepEqual(
      [taken.file, taken.bytes, Object.keys(taken.members)],
      [file, statSync(file).size, NODES],
    );
    const plan = JSON.parse((await labCommand(lab, "restore", file, "--json", "--dry-run")).stdout);
    assert.deepEqual(Object.keys(plan), [
      "environment",
      "file",
      "manifest",
      "members",
      "risks",
      "steps",
    ]);
    assert.deepEqual(plan.manifest.keys, taken.keys);
  });

  it("has no leftover container from the duplicate-name check", async () => {
    assert.equal(await runOn(lab, 2, "docker", "ps", "--all", "--format", "{{.Names}}"), "test13");
  });

  it("exports the public host keys but no private key in its outputs", async () => {
    const outputs = JSON.stringify([await lab.stack.outputs(), await lab.outputs()]);
    assert.doesNotMatch(outputs, /PRIVATE KEY/);
    assert.match(outputs, /"hostKey":"ssh-ed25519 /);
  });
});
