import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { hostAddress, subBlock } from "../../../components/internal/util/cidr.ts";
import { defaultPort, defaultSubnet } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { explain } from "../../../lab/commands/explain/explain.ts";
import { findAddress } from "../../../lab/commands/explain/kinds/address.ts";
import { localHostSession } from "../../../lab/hosts/sessions.ts";
import { contextOf } from "../../../lab/verify/findings/context.ts";
import { keysAt } from "../../../stacks/settings/schema.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { naming } from "../../support/assertions.ts";
import { makeClone } from "../../support/clone.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import { LABS, sharedEnvironment } from "../../support/environment/singleHost.ts";
import { conclusivePreview, unchanged } from "../../support/stacks/previews.ts";

const ALL = { labs: LABS };
const twiceUnchanged = async (lab: Environment) => {
  for (const options of [{}, { refresh: true }]) await unchanged(lab, options);
};

describe("two environments with all single-host labs, and a third that conflicts with them", function () {
  this.timeout(300_000);
  let one: Environment;
  let two: Environment;

  beforeEach(async () => {
    one = await sharedEnvironment();
  });
  before(async () => {
    two = await makeEnvironment(ALL);
  });
  after(() => two.remove());
  const ports = async () => {
    const links = JSON.parse(await run("ip", ["-j", "link", "show", "master", "docker0"])) as {
      ifname: string;
    }[];
    return links.map(({ ifname }) => ifname);
  };

  it("passes the first environment's checks, and previews no changes with or without a refresh", async () => {
    assert.deepEqual(failures(await one.verify()), []);
    await twiceUnchanged(one);
  });

  it("previews no changes from another clone that uses the same backend", async () => {
    const { folder, remove } = await makeClone();
    try {
      // Copy the settings file, because Git ignores the settings files of tests and the clone lacks
      // the file.
      const settings = join("stacks", `Pulumi.${one.name}.yaml`);
      copyFileSync(join(PROJECT, settings), join(folder, settings));
      const preview = ["preview", "--expect-no-changes", "--non-interactive", "--stack", one.name];
      await conclusivePreview(() => run("pulumi", preview, { cwd: folder, env: one.env }));
    } finally {
      remove();
    }
  });

  it("describes containers, namespaces, addresses and ports in `lab explain`, with ping and TCP results", async () => {
    const outputs = await one.outputs();
    const tell = async (object: string, port?: number) =>
      (await explain(one.name, outputs, object, port)).text;
    const web = await tell("web-unpublished");
    assert.match(web, / veth\w+ .* br-\w+\n/);
    assert.match(web, /^TCP 80: +open .*\nPing: +reply /m);
    assert.match(await tell("web-unpublished", 81), /^TCP 81: +refused .*\nPing: +reply /m);
    assert.match(await tell("web"), /^Published: +127\.0\.0\.1:\d+->80\/tcp$/m);
    assert.match(await tell("test10"), /loopback .*no traffic/);
    assert.match(await tell("test11"), /\bhost itself\b/);
    assert.match(
      await tell("test1"),
      /^Interface: +veth-test1 up 192\.168\.1\.1\/24\b.* veth-test2 .*-test2$/m,
    );
    const address =
      Object.values(
        (await localHostSession().containers()).get(`dockernet-${one.name}-test5`)?.addresses ?? {},
      )[0] ?? "";
    assert.match(await tell(address), /^Owner: .*-test5 .* bridge$/m);
    assert.match(await tell("127.0.0.1"), /^127\.0\.0\.1 is a loopback address/);
    // Look up the address's owner first. Explaining an address that has no owner would send probes
    // outside this machine.
    const context = contextOf(one.name, outputs);
    const inNamespace = await findAddress(context, context.hosts, "192.168.1.2");
    assert.match(inNamespace?.id ?? "", /^namespace:.*-test2$/);
    assert.match((await inNamespace?.explain(80))?.text ?? "", /^Owner: .*-test2 .* veth-test2$/m);
    assert.match(
      await tell(new URL(outputs.urls.web ?? "").port),
      /^Leads to: +80\/tcp .*-web, .*\n(.*\n)*Rule: .* DNAT /m,
    );
    await assert.rejects(tell("no-such-thing"), / no-such-thing\b.* \[KIND:\]NAME/);
  });

  it("deploys and destroys the second environment next to the first without either affecting the other", async () => {
    const before = await one.objects();
    await two.stack.up();
    // Changing a subnet makes the address reservation check for conflicts again. The environment's
    // own containers and published ports must not count as conflicts.
    two.settle({ ...ALL, links: { subnet: "10.127.255.0/24" } });
    await two.stack.up();
    for (const each of [two, one]) assert.deepEqual(failures(await each.verify()), []);
    assert.deepEqual(await one.objects(), before);
    assert.equal((await two.objects()).length, before.length);

    await two.stack.destroy();
    assert.deepEqual(await two.objects(), []);
    assert.deepEqual(failures(await one.verify()), []);
  });

  it("refuses a third environment whose subnet overlaps the first, names the network and its owner, and creates nothing", async () => {
    const subnet = await run("docker", [
      "network",
      "inspect",
      "--format",
      "{{range .IPAM.Config}}{{.Subnet}}{{end}}",
      `dockernet-${one.name}-links-net`,
    ]);
    const third = await makeEnvironment({
      labs: ["bridge"],
      bridge: { outside: subnet.replace("/24", "/30") },
    });
    try {
      const holder = [`dockernet-${one.name}-links-net`, subnet, `dockernet/${one.name}`];
      await assert.rejects(third.stack.up(), naming(subnet.replace("/24", "/30"), ...holder));
      assert.deepEqual(await third.objects(), []);
    } finally {
      await third.remove();
    }
  });

  it("removes exactly one port from docker0 when a container on that bridge stops", async () => {
    const before = await ports();
    await run("docker", ["stop", `dockernet-${one.name}-test6`]);
    const left = await ports();
    assert.deepEqual(
      left,
      before.filter((port) => left.includes(port)),
    );
    assert.equal(left.length, before.length - 1);
    await run("docker", ["start", `dockernet-${one.name}-test6`]);
  });

  /**
   * Returns a non-default value for each setting of the single-host labs. The host settings are
   * left out, because all-labs/placed.test.ts covers them.
   */
  const others = () => {
    const identity = { project: "dockernet", stack: one.name };
    const network = (share: number) => {
      const subnet = defaultSubnet(identity, share);
      return { subnet, gateway: hostAddress(subnet, 9) };
    };
    return {
      ports: { ...network(8), port: defaultPort(identity, 8), unpublished: false },
      counter: { ...network(9), port: defaultPort(identity, 9) },
      bridge: { ...network(10), outside: subBlock(defaultSubnet(identity, 11), 30, 1) },
      links: network(12),
      isolation: { port: defaultPort(identity, 10) },
      namespaces: { addresses: ["192.168.7.1/24", "192.168.7.2/24"] },
    };
  };

  it("passes the first environment's checks after a random subset of its settings changes, and after they change back", async () => {
    const changes = Object.entries(others());
    for (const [name, values] of changes) {
      const keys = keysAt([name]).filter((key) => key !== "host" && key !== "redisHost");
      assert.deepEqual(Object.keys(values).sort(), keys.sort(), name);
    }
    const green = async (settings: Readonly<Record<string, unknown>>) => {
      one.settle({ ...ALL, ...settings });
      await one.stack.up();
      assert.deepEqual(failures(await one.verify()), []);
      await twiceUnchanged(one);
    };
    const some = fc.tuple(
      fc.subarray(changes, { minLength: 1 }),
      fc.constantFrom("127.0.0.1", "0.0.0.0"),
    );
    const changed = fc.asyncProperty(some, ([chosen, publishAddress]) =>
      green({ ...Object.fromEntries(chosen), publishAddress }),
    );
    await fc.assert(changed, { seed: 3, numRuns: 1, endOnFailure: true });
    await green({});
  });
});
