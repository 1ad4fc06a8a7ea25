import assert from "node:assert/strict";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { readScript } from "../../../components/internal/shell/scriptText.ts";
import { run } from "../../../components/internal/util/run.ts";
import { NetworkNamespace } from "../../../components/network/NetworkNamespace.ts";
import { VethPair } from "../../../components/network/VethPair.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

const ADDRESSES = ["192.168.1.1/24", "192.168.1.2/24"];
const ip = async (...args: string[]) => run("ip", args);
const namespaces = async (environment: Environment) => {
  const list = await ip("netns", "list");
  return list
    .split("\n")
    .map((line) => line.split(" ")[0] ?? "")
    .filter((name) => name.includes(environment.name))
    .sort();
};

describe("an environment with the namespaces lab", function () {
  this.timeout(180_000);
  let lab: Environment;
  let test1: string;
  let test2: string;
  let outside: string;
  const settle = (addresses = ADDRESSES) =>
    lab.settle({ labs: ["namespaces"], namespaces: { addresses } });
  const index = async () =>
    JSON.parse(await ip("-n", test1, "-j", "link", "show", "dev", "veth-test1"))[0].ifindex;
  /**
   * Returns the host's interfaces and routes that have the lab's names or addresses. Other
   * interfaces and routes are ignored, because they come and go with containers.
   */
  const hostSide = async () => {
    const [links, routes] = await Promise.all([
      ip("-o", "link", "show"),
      ip("route", "show", "table", "all"),
    ]);
    const names = links.split("\n").map((line) => line.split(": ")[1] ?? "");
    return JSON.stringify(
      [...names, ...routes.split("\n")].filter((line) => /veth-test|192\.168\.1\./.test(line)),
    );
  };

  before(async () => {
    outside = await hostSide();
    lab = await makeEnvironment({ labs: ["namespaces"] });
    test1 = `dockernet-${lab.name}-test1`;
    test2 = `dockernet-${lab.name}-test2`;
    await lab.stack.up();
  });
  after(async () => {
    await lab.remove();
    assert.deepEqual(await namespaces(lab), []);
    assert.equal(await hostSide(), outside);
    await assert.rejects(run("ls", ["/run/dockernet"]));
  });

  it("passes its checks, and previews no changes with or without a refresh", async () => {
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.length, 8);
    for (const options of [{}, { refresh: true }]) await unchanged(lab, options);
  });

  it("creates both namespaces, and no veth end or route in the host's namespace", async () => {
    assert.deepEqual(await namespaces(lab), [test1, test2]);
    assert.equal(await hostSide(), outside);
  });

  it("keeps the veth pair when its addresses change", async () => {
    const before = await index();
    settle(["10.201.7.9/28", "10.201.7.10/28"]);
    await lab.stack.up();
    assert.deepEqual(failures(await lab.verify()), []);
    assert.equal(await index(), before);
    settle();
    await lab.stack.up();
    assert.deepEqual(failures(await lab.verify()), []);
    assert.equal(await index(), before);
  });

  it("refuses a subnet that overlaps a host route, and leaves the veth pair unchanged", async () => {
    const before = await index();
    const [route] = JSON.parse(await ip("-j", "-4", "route", "show", "scope", "link"));
    const [network] = route.dst.split("/");
    const host = network.replace(/\d+$/, "");
    settle([`${host}1/24`, `${host}2/24`]);
    await assert.rejects(lab.stack.up(), (error: Error) => {
      assert.match(error.message, /veth-test1, veth-test2: .* overlaps .*route/);
      assert.ok(error.message.includes(route.dst), error.message);
      return true;
    });
    settle();
    await lab.stack.up();
    assert.deepEqual(Object.keys((await lab.stack.info())?.resourceChanges ?? {}), ["same"]);
    assert.deepEqual([failures(await lab.verify()), await index()], [[], before]);
  });

  it("is repaired by npm start after both namespaces were deleted", async () => {
    for (const name of [test1, test2]) await ip("netns", "delete", name);
    assert.deepEqual(failures(await lab.verify()), [
      "3.2-loopback-1",
      "3.2-loopback-2",
      "3.3-end-1",
      "3.3-end-2",
      "3.5-ping-1",
      "3.5-ping-2",
    ]);
    await run(process.execPath, ["lab/start.ts", lab.name], { cwd: PROJECT, env: lab.env });
    assert.deepEqual(failures(await lab.verify()), []);
  });

  it("can be destroyed and redeployed after a namespace was deleted by hand", async () => {
    await ip("netns", "delete", test2);
    await lab.stack.destroy();
    assert.deepEqual(await namespaces(lab), []);
    await lab.stack.up();
    assert.deepEqual(failures(await lab.verify()), []);
  });
});

describe("an environment with the namespaces lab that conflicts with existing objects", function () {
  this.timeout(180_000);
  let lab: Environment;
  let test1: string;
  let test2: string;

  before(async () => {
    lab = await makeEnvironment({ labs: ["namespaces"] });
    test1 = `dockernet-${lab.name}-test1`;
    test2 = `dockernet-${lab.name}-test2`;
  });
  after(async () => {
    await runOrUndefined("ip", ["netns", "delete", test2]);
    await lab.remove();
  });

  it("refuses an existing namespace that it does not own, and neither changes nor destroys the namespace", async () => {
    await ip("netns", "add", test2);
    const before = await ip("-n", test2, "address", "show");
    await assert.rejects(lab.stack.up(), new RegExp(`namespace ${test2} exists `));
    assert.deepEqual(await namespaces(lab), [test2]);
    assert.equal(await ip("-n", test2, "address", "show"), before);
    await lab.stack.destroy();
    assert.deepEqual(await namespaces(lab), [test2]);
    await ip("netns", "delete", test2);
  });

  it("refuses a veth name that an existing interface has, keeps that interface, and leaves no partial veth pair", async () => {
    await lab.stack.up();
    await ip("-n", test1, "link", "delete", "dev", "veth-test1");
    await ip("-n", test2, "link", "add", "veth-test2", "type", "veth", "peer", "name", "other");
    // Remove the veth pair from the Pulumi state, so that the next update creates the pair again.
    const { deployment, ...rest } = await lab.stack.exportStack();
    const resources = deployment.resources.filter(
      ({ urn }: { urn: string }) => !urn.endsWith("Command::veth-test"),
    );
    await lab.stack.importStack({ ...rest, deployment: { ...deployment, resources } });
    await assert.rejects(
      lab.stack.up(),
      new RegExp(
        `veth pair veth-test1, veth-test2: interface veth-test2 in namespace ${test2} exists already`,
      ),
    );
    assert.match(await ip("-n", test2, "-o", "link", "show"), /veth-test2@other/);
    assert.doesNotMatch(await ip("-n", test1, "-o", "link", "show"), /veth/);
    await ip("-n", test2, "link", "delete", "dev", "other");
    await lab.stack.up();
    assert.deepEqual(failures(await lab.verify()), []);
  });
});

describe("NetworkNamespace and VethPair in a user's own program", function () {
  this.timeout(120_000);
  const work = scratchFolder();
  const left = uniqueName("left");
  const right = uniqueName("right");
  const host = { kind: "local" } as const;
  const program =
    (second: string, name: string): PulumiFn =>
    async () => {
      const [a, b] = [left, second].map(
        (each, i) => new NetworkNamespace(`end${i}`, { host, namespace: each, owner: left }),
      );
      if (!a || !b) return;
      new VethPair("cable", {
        host,
        ends: [
          { namespace: a.namespace, interface: name, address: "10.201.7.1/30" },
          { namespace: b.namespace, interface: "far", address: "10.201.7.2/30" },
        ],
      });
    };
  const interfaces = async (namespace: string) =>
    JSON.parse(await ip("-n", namespace, "-j", "link", "show")).map(
      ({ ifname }: { ifname: string }) => ifname,
    );
  let stack: TestStack;

  before(async () => {
    stack = await inlineStack("namespaces", "test", work);
  });
  after(async () => {
    await stack.destroy();
    assert.doesNotMatch(await ip("netns", "list"), new RegExp(left));
  });

  it("replace the veth pair when an interface or a namespace is renamed", async () => {
    await stack.up({ program: program(right, "near") });
    assert.deepEqual(await interfaces(left), ["lo", "near"]);
    await stack.up({ program: program(right, "nearer") });
    assert.deepEqual(
      [await interfaces(left), await interfaces(right)],
      [
        ["lo", "nearer"],
        ["lo", "far"],
      ],
    );
    await stack.up({ program: program(`${right}er`, "nearer") });
    assert.deepEqual(
      [await interfaces(left), await interfaces(`${right}er`)],
      [
        ["lo", "nearer"],
        ["lo", "far"],
      ],
    );
    assert.doesNotMatch(await ip("netns", "list"), new RegExp(`${right}( |$)`, "m"));
  });

  it("refuse to run `down` as a non-root user, and keep the namespace", async () => {
    const script = readScript(
      new URL("../../../components/network/scripts/namespace.sh", import.meta.url),
    );
    const nobody = ["--reuid", "65534", "--clear-groups", "sh", "-c"];
    const down = run("setpriv", [...nobody, `NAME=${left} OWNER=${left}\n${script}\ndown`]);
    await assert.rejects(down, /only root .* nobody/);
    assert.deepEqual(await interfaces(left), ["lo", "nearer"]);
  });
});
