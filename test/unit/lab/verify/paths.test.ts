import assert from "node:assert/strict";
import { hostId, nodeId, parseNodeId } from "../../../../components/internal/util/nodeId.ts";
import { pathBetween } from "../../../../lab/verify/topology/paths.ts";
import type { Check } from "../../../../stacks/checks/kinds.ts";
import type { Topology, TopologyLink, TopologyNode } from "../../../../stacks/topology/topology.ts";
import { naming } from "../../../support/assertions.ts";
import { ALL_LABS_WITH_NODE_NAMESPACES, buildWithMocks } from "../../built.ts";

const node = (id: string, inside?: string, facts: Record<string, string> = {}): TopologyNode => {
  const { kind, name } = parseNodeId(id);
  const inner = inside === undefined ? {} : { in: inside };
  return { id, kind: kind as TopologyNode["kind"], name: name || "this host", ...inner, facts };
};
const link = (kind: TopologyLink["kind"], from: string, to: string): TopologyLink => ({
  kind,
  from,
  to,
  facts: {},
});
const bridge = { driver: "bridge" };

/**
 * A topology with the workstation and two remote hosts, a and b. Each host has a Docker engine, and
 * an overlay network spans a and b.
 */
const HOSTS: Topology = {
  nodes: [
    ...["host:", "host:a", "host:b"].map((id) => node(id)),
    node("network:net", "host:", { ...bridge, subnet: "10.1.0.0/24" }),
    node("network:same@a", "host:a", { ...bridge, subnet: "10.1.0.0/25" }),
    node("network:other@b", "host:b", { ...bridge, subnet: "10.3.0.0/24" }),
    ...["a", "b"].map((on) => node(`network:demo@${on}`, `host:${on}`, { driver: "overlay" })),
    ...["a", "b"].map((on) => node(`network:docker_gwbridge@${on}`, `host:${on}`, bridge)),
    node("container:here", "host:"),
    node("container:on-a@a", "host:a"),
    node("container:on-b@b", "host:b"),
    ...["one@a", "two@b", "beside@a"].map((id) => node(`container:${id}`, `host:${id.slice(-1)}`)),
    node("port:0.0.0.0:80", "host:", { address: "0.0.0.0" }),
    node("port:127.0.0.1:81", "host:", { address: "127.0.0.1" }),
    node("namespace:loose", "host:"),
    node("member:a@a", "host:a"),
  ],
  links: [
    link("veth", "container:here", "network:net"),
    link("veth", "container:on-a@a", "network:same@a"),
    link("veth", "container:on-b@b", "network:other@b"),
    link("vxlan", "network:demo@a", "network:demo@b"),
    ...["one@a", "two@b"].flatMap((id) => [
      link("veth", `container:${id}`, `network:demo@${id.slice(-1)}`),
      link("veth", `container:${id}`, `network:docker_gwbridge@${id.slice(-1)}`),
    ]),
    link("veth", "container:beside@a", "network:docker_gwbridge@a"),
    link("publish", "port:0.0.0.0:80", "container:here"),
    link("publish", "port:127.0.0.1:81", "container:here"),
  ],
};

/**
 * Asserts that the path between two nodes is `way`. For a blocked path, also asserts that the
 * explanation contains each string in `reason`.
 */
function leads(
  topology: Topology,
  [from, to]: readonly [string, string],
  way: string,
  ...reason: string[]
): void {
  const path = pathBetween(topology, from, to);
  const end = path.blocked === undefined ? "" : path.astray ? " | astray" : " | dropped";
  assert.equal([from, ...path.hops.map((hop) => hop.to)].join(" > ") + end, way);
  naming(...reason)({ message: path.blocked ?? "" });
}

describe("the path between two topology nodes", () => {
  const paths: readonly (readonly [from: string, to: string, way: string, ...reason: string[]])[] =
    [
      ["container:here", "container:here", "container:here"],
      ["host:", "container:here", "host: > network:net > container:here"],
      ["container:here", "host:b", "container:here > network:net > host: > host:b"],
      ["container:here", "network:net", "container:here > network:net"],
      ["host:b", "member:a@a", "host:b > host:a"],
      [
        "container:one@a",
        "container:two@b",
        "container:one@a > network:demo@a > network:demo@b > container:two@b",
      ],
      [
        "container:one@a",
        "host:b",
        "container:one@a > network:docker_gwbridge@a > host:a > host:b",
      ],
      [
        "container:one@a",
        "container:on-a@a",
        "container:one@a > network:docker_gwbridge@a > host:a | dropped",
        "DOCKER-ISOLATION",
        "docker_gwbridge",
        "same",
      ],
      ["host:a", "container:one@a", "host:a | astray", "route", "demo of a"],
      [
        "container:beside@a",
        "container:one@a",
        "container:beside@a > network:docker_gwbridge@a > host:a | astray",
        "route",
        "demo of a",
      ],
      ["host:", "container:on-b@b", "host: | astray", "route", "this host", "other of b"],
      ["host:", "container:on-a@a", "host: | astray", "this host", "own network net"],
      ["host:b", "container:here", "host:b | astray", "route", " net ", "this host"],
      ["host:", "namespace:loose", "host: | dropped", "veth pair", "loose"],
      ["host:a", "port:0.0.0.0:80", "host:a > host: > port:0.0.0.0:80 > container:here"],
      ["host:", "port:127.0.0.1:81", "host: > port:127.0.0.1:81 > container:here"],
      ["host:a", "port:127.0.0.1:81", "host:a > host: | dropped", "127.0.0.1:81", "loopback"],
      ["port:0.0.0.0:80", "container:here", "port:0.0.0.0:80 > container:here"],
      ["port:0.0.0.0:80", "host:", "port:0.0.0.0:80 | dropped", "0.0.0.0:80", " here"],
    ];
  // Name each port node ADDRESS:PORT, because the reason for a blocked path quotes that name.
  const named = { ...HOSTS, nodes: HOSTS.nodes.map((each) => ({ ...each, name: nameOf(each) })) };
  for (const [from, to, way, ...reason] of paths) {
    it(`${reason.length > 0 ? "is blocked" : "is open"} from ${from} to ${to}`, () =>
      leads(named, [from, to], way, ...reason));
  }

  it("is refused if a node is not in the topology", () => {
    assert.throws(
      () => pathBetween(HOSTS, "container:here", "container:no"),
      /no node container:no/,
    );
  });

  it("describes each hop, including the veth pair and where NAT applies", () => {
    const { hops } = pathBetween(HOSTS, "container:one@a", "host:b");
    assert.match(
      hops.map(({ by }) => by).join("\n"),
      /^veth .*docker_gwbridge\n[^:\n]* a\nNAT: MASQUERADE .* a\b.* b\b.*$/,
    );
  });
});

function nameOf({ kind, id, name }: TopologyNode): string {
  return kind === "port" ? id.replace("port:", "") : name;
}

describe("the paths in an environment with all labs", () => {
  let topology: Topology;
  let checks: readonly Check[];
  before(async () => {
    ({ topology, checks } = await buildWithMocks("practice", ALL_LABS_WITH_NODE_NAMESPACES));
  });

  it("are continuous: each hop starts where the previous hop ended", () => {
    let count = 0;
    for (const { id: from } of topology.nodes) {
      for (const { id: to } of topology.nodes) {
        const path = pathBetween(topology, from, to);
        const start = [from, topology.nodes.find(({ id }) => id === from)?.in];
        path.hops.forEach(({ link: taken, ...hop }, index) => {
          const before = path.hops[index - 1];
          assert.ok(before ? before.to === hop.from : start.includes(hop.from), `${from} to ${to}`);
          if (taken) assert.deepEqual([taken.from, taken.to].sort(), [hop.from, hop.to].sort());
          count += 1;
        });
        const end = [to, topology.nodes.find(({ id }) => id === to)?.in, ...mapped(topology, to)];
        if (path.blocked === undefined && path.hops.length > 0)
          assert.ok(end.includes(path.hops.at(-1)?.to), `${from} to ${to}`);
      }
    }
    assert.ok(count > 1_000);
  });

  it("are open where a ping check expects a reply, and blocked where it expects none", () => {
    const pings = checks.filter((check) => check.kind === "ping");
    for (const { id, from, to, expect } of pings) {
      const path = pathBetween(topology, source(from), target(topology, from, to));
      assert.equal(
        path.blocked === undefined ? "reply" : "silence",
        expect,
        `${id}: ${path.blocked}`,
      );
    }
    assert.equal(new Set(pings.map(({ expect }) => expect)).size, 2);
  });

  it("pass through a practice node, which is both a container and a host", () => {
    leads(
      topology,
      ["container:outsider@docker-node1", "host:docker-node2"],
      "container:outsider@docker-node1 > network:bridge@docker-node1 > host:docker-node1 > container:docker-node1 > " +
        "network:overlay-lan > container:docker-node2 > host:docker-node2",
    );
    leads(
      topology,
      ["container:docker-node1", "container:docker-node2"],
      "container:docker-node1 > network:overlay-lan > container:docker-node2",
    );
    leads(
      topology,
      ["host:docker-node1", "container:test5"],
      "host:docker-node1 | astray",
      "own",
      "bridge",
    );
    leads(
      topology,
      ["container:test11", "namespace:outside"],
      "container:test11 > host: > namespace:outside",
    );
    leads(topology, ["host:", "container:test10"], "host: | dropped", "test10", "none");
    leads(
      topology,
      ["namespace:outside", "container:web"],
      "namespace:outside | dropped",
      "outside",
      "default route",
    );
  });
});

const mapped = ({ links }: Topology, port: string) =>
  links.filter(({ kind, from }) => kind === "publish" && from === port).map(({ to }) => to);

type Ping = Extract<Check, { kind: "ping" }>;

function source(from: Ping["from"]): string {
  if (from === "host") return hostId(undefined);
  if ("host" in from) return hostId(from.host);
  return "namespace" in from
    ? nodeId("namespace", from.namespace, from.on)
    : nodeId("container", from.container, from.on);
}

function target({ nodes, links }: Topology, from: Ping["from"], to: Ping["to"]): string {
  if ("gateway" in to) return nodeId("network", to.gateway, undefined);
  if ("container" in to) return nodeId("container", to.container, to.on);
  if (to.address === "127.0.0.1") return source(from);
  const host = nodes.find(({ kind, facts }) => kind === "host" && facts.address === to.address);
  if (host) return host.id;
  const ends = links.flatMap(({ from: a, to: b, facts }) => [
    [a, facts.fromAddress] as const,
    [b, facts.toAddress] as const,
  ]);
  const [holder] =
    ends.find(([id, address]) => address?.startsWith(`${to.address}/`) && id !== source(from)) ??
    [];
  return (
    holder ??
    nodes.find(({ name, kind }) => kind === "container" && name === to.address)?.id ??
    to.address
  );
}
