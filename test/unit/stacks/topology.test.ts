import assert from "node:assert/strict";
import { Topology } from "../../../stacks/topology/topology.ts";
import { HOST_KEY } from "../../support/hosts/hostKey.ts";
import type { Registered } from "../../support/stacks/registered.ts";
import { ALL_LABS_WITH_NODE_NAMESPACES, buildWithMocks } from "../built.ts";
import { COMPATIBLE_LABS } from "../together.ts";

const everything = () => buildWithMocks("basics", ALL_LABS_WITH_NODE_NAMESPACES);

/** Returns the distinct string values of `field` at any depth in the checks. */
const valuesOf = (checks: unknown, field: string): string[] => {
  const found = new Set<string>();
  JSON.stringify(checks, (key, value) => {
    if (key === field && typeof value === "string") found.add(value);
    return value;
  });
  return [...found];
};
const namesOf = ({ nodes }: Topology, kind: string) =>
  nodes.filter((each) => each.kind === kind).map(({ name }) => name);
/**
 * Returns the names of the Docker resources of one kind on the workstation's engine. Resources on
 * practice nodes are recognised by their provider and left out.
 */
const made = (seen: readonly Registered[], kind: string) =>
  seen
    .filter(
      ({ type, provider }) =>
        type.startsWith("docker:") &&
        type.endsWith(`:${kind}`) &&
        !provider?.includes("::docker-node"),
    )
    .map(({ inputs }) => inputs.name);

describe("the topology", () => {
  it("matches its schema, and is identical for two builds", async () => {
    const first = await everything();
    const second = await everything();
    assert.deepEqual(Topology.parse(JSON.parse(JSON.stringify(first.topology))), first.topology);
    assert.deepEqual(first.topology, second.topology);
  });

  it("has every container, namespace and network that a check names", async () => {
    const { checks, topology } = await everything();
    for (const kind of ["container", "namespace", "network"]) {
      const known = namesOf(topology, kind);
      const named = valuesOf(checks, kind);
      assert.ok(named.length > 0);
      assert.deepEqual(
        named.filter((name) => !known.includes(name)),
        [],
        kind,
      );
    }
  });

  it("has every published port that a check expects, and no other", async () => {
    const { checks, topology } = await everything();
    const expected = checks.flatMap((check) =>
      check.kind === "published" ? check.expect.map((each) => [each, check.container]) : [],
    );
    const drawn = topology.links
      .filter(({ kind }) => kind === "publish")
      .map(({ from, to, facts }) => [
        `${from.replace("port:", "")}->${facts.port}`,
        to.replace("container:", ""),
      ]);
    assert.equal(drawn.length, 2);
    assert.deepEqual(drawn.sort(), expected.sort());
  });

  it("has the local containers and networks of the program, plus Docker's built-in ones", async () => {
    const { seen, topology: all } = await everything();
    const topology = { ...all, nodes: all.nodes.filter((node) => node.in === "host:") };
    // A script creates test8, because the Docker provider does not support legacy links.
    const linked = "dockernet-basics-test8";
    assert.deepEqual(
      namesOf(topology, "container").sort(),
      [...made(seen, "Container"), linked].sort(),
    );
    const engines = ["bridge", "none", "host"];
    const networks = [...new Set(namesOf(topology, "network"))].filter(
      (name) => !engines.includes(name),
    );
    assert.deepEqual(networks.sort(), made(seen, "Network").sort());
  });

  it("tags each object with its lab, and leaves shared objects untagged", async () => {
    for (const lab of COMPATIBLE_LABS) {
      const { topology } = await buildWithMocks("basics", { labs: JSON.stringify([lab]) });
      assert.deepEqual([...new Set(topology.nodes.flatMap((node) => node.lab ?? []))], [lab]);
    }
    const { topology } = await buildWithMocks("basics", { labs: '["bridge","links"]' });
    assert.deepEqual(
      topology.nodes.filter(({ lab }) => lab === undefined).map(({ id }) => id),
      ["host:", "network:bridge", "network:host"],
    );
  });

  it("nests a practice node in its container, and leaves a user's host at the top level", async () => {
    const { topology } = await everything();
    const node = topology.nodes.find(({ id }) => id === "host:docker-node1");
    assert.equal(node?.in, "container:dockernet-basics-docker-node1");
    assert.equal(topology.nodes.find(({ id }) => id === node?.in)?.in, "host:");
    const hosts = [
      { name: "vm", address: "10.9.9.9", hostKey: HOST_KEY, keyFile: "x", gone: true },
    ];
    const own = await buildWithMocks("basics", {
      labs: '["overlay"]',
      hosts: JSON.stringify(hosts),
    });
    assert.equal(own.topology.nodes.find(({ id }) => id === "host:vm")?.in, undefined);
  });

  it("refuses a duplicate id, and a link to an unknown node", () => {
    const node = { id: "host:", kind: "host", name: "this host", facts: {} };
    const lost = { kind: "veth", from: "host:", to: "container:x", facts: {} };
    assert.match(
      String(Topology.safeParse({ nodes: [node, node], links: [] }).error),
      /expected each id once/,
    );
    assert.match(
      String(Topology.safeParse({ nodes: [node], links: [lost] }).error),
      /there is no node container:x/,
    );
  });

  it("links each pair of etcd members and of VXLAN endpoints once, for 4 nodes", async () => {
    const { topology } = await buildWithMocks("basics", {
      labs: '["overlay"]',
      overlay: '{"nodes":4}',
    });
    for (const kind of ["peer", "vxlan"])
      assert.equal(topology.links.filter((link) => link.kind === kind).length, 6);
  });
});
