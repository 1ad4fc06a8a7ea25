import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { RunError } from "@pulumi/pulumi";
import fc from "fast-check";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { keysAt } from "../../../stacks/settings/schema.ts";
import { HOST_KEY as hostKey } from "../../support/hosts/hostKey.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { buildWithMocks } from "../built.ts";

const NODES = ["docker-node1", "docker-node2", "docker-node3"];
const RUNS = Number(process.env.RUNS ?? 25);

const some = <T extends Record<string, fc.Arbitrary<unknown>>>(fields: T) =>
  fc.record(fields, { requiredKeys: [], noNullPrototype: true });
const node = fc.constantFrom(...NODES.slice(0, 2), ...NODES);
const place = fc.oneof(node, fc.constant("local"));
const port = fc.constantFrom(80, 2379, 2479, 5000, 5001, 8080, 8081);
const count = fc.constantFrom(2, 3, 1);
const etcd = { clientPort: port, metricsPort: port, tls: fc.constant(false) };

/** Each value is valid by itself. The lab `app` needs Compose, and so has tests of its own. */
function settingsWith(keyFile: string) {
  const host = (name: string, index: number) =>
    fc
      .constantFrom(false, false, false, true)
      .map((gone) => ({ name, address: `10.0.8.1${index}`, hostKey, keyFile, gone }));
  const multiHost = [["swarm"], ["etcd", "swarm"], ["overlay"], ["etcd"], [], ["overlay", "swarm"]];
  const singleHost = ["counter", "ports", "links", "isolation", "bridge", "namespaces", "macvlan"];
  const labs = fc
    .tuple(
      fc.constantFrom(...multiHost),
      fc.subarray(singleHost.slice(0, 2)),
      fc.subarray(singleHost.slice(2), { maxLength: 1 }),
    )
    .map((groups) => groups.flat());
  return fc.record({
    labs,
    hosts: fc
      .constantFrom(0, 0, 2, 2, 3, 1)
      .chain((size) => fc.tuple(...NODES.slice(0, size).map(host))),
    publishAddress: fc.constantFrom("0.0.0.0", "127.0.0.1"),
    swarm: some({
      containers: fc.boolean(),
      services: fc.boolean(),
      nodes: count,
      managers: count,
      port,
    }),
    overlay: some({ nodes: count, ...etcd }),
    etcd: some(etcd),
    counter: fc.oneof(some({ host: place, port }), fc.record({ host: node, redisHost: node })),
    ports: some({ host: place, port, unpublished: fc.boolean() }),
    ...Object.fromEntries(singleHost.slice(2).map((lab) => [lab, some({ host: place })])),
  });
}

const asRaw = (settings: object): Record<string, string> =>
  Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [
      key,
      typeof value === "string" ? value : JSON.stringify(value),
    ]),
  );

/** Returns false if the settings are refused, and asserts that each problem names a setting. */
function isAccepted(stack: string, raw: Record<string, string>): boolean {
  try {
    parseConfig({ project: "dockernet", stack }, raw);
    return true;
  } catch (error) {
    if (!RunError.isInstance(error)) throw error;
    for (const problem of error.message.split("\n").slice(1))
      assert.ok(keysAt([]).includes(/\w+/.exec(problem)?.[0] ?? ""), problem);
    return false;
  }
}

describe("any combination of valid settings", () => {
  const keyFile = join(scratchFolder(), "key");
  before(() => {
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);
  });

  it("builds, or gets a refusal that names a setting", async function () {
    this.timeout(RUNS * 5_000);
    const stack = fc.constantFrom("prod", "practice", "vms", "a_long.name-".repeat(3));
    const property = fc.asyncProperty(stack, settingsWith(keyFile), async (name, settings) => {
      const raw = asRaw(settings);
      fc.pre(isAccepted(name, raw));
      await buildWithMocks(name, raw);
    });
    await fc.assert(property, { seed: 1, numRuns: RUNS, endOnFailure: true });
  });

  it("builds a counter across the hosts of a swarm that has no containers of its own", async () => {
    const counter = { host: "docker-node1", redisHost: "docker-node2" };
    const settings = { labs: ["swarm", "counter"], swarm: { containers: false }, counter };
    const { topology } = await buildWithMocks("dev", asRaw(settings));
    assert.ok(topology.nodes.some(({ id }) => id === "network:demo@docker-node2"));
  });
});
