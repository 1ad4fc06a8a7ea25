import assert from "node:assert/strict";
import { findNode } from "../../lab/commands/explain/explain.ts";
import { explainPath } from "../../lab/commands/explain/path.ts";
import type { Context, EnvironmentHost } from "../../lab/findings/context.ts";
import { openSession, type Runner } from "../../lab/observe/sessions.ts";
import { pathBetween } from "../../lab/topology/paths.ts";
import { hostOf } from "../../stacks/topology/nodeId.ts";
import type { Topology } from "../../stacks/topology/topology.ts";
import { built, EVERYTHING } from "./built.ts";

const ISOLATION = "DOCKER-ISOLATION-STAGE";

/** A host with all that the topology has on it. Everything that it prints of itself carries its name, after a `~`. */
function hostWith({ nodes, links }: Topology, on: string | undefined): EnvironmentHost {
  const own = nodes.filter(({ id }) => hostOf(id) === on);
  const [networks, containers] = ["network", "container"].map((kind) => own.filter((node) => node.kind === kind));
  const marked = (name: string) => `${name}~${on ?? "here"}`;
  const bridges = (networks ?? []).map(({ name, facts }) => ({ bridge: marked(name), subnet: facts.subnet }));
  const cables = (containers ?? []).flatMap(({ id }, index) =>
    links
      .filter(({ kind, from }) => kind === "veth" && from === id)
      .map((link, cable) => ({
        pid: index + 1,
        network: nodes.find((node) => node.id === link.to)?.name ?? "",
        cable,
      })),
  );
  const numbered = cables.map((each, index) => ({ ...each, index: 100 + index, address: `10.99.0.${index + 1}` }));
  const inspected = (command: readonly string[]): unknown =>
    command[1] === "network"
      ? (networks ?? []).map(({ name, facts }) => ({
          ...{ Id: name, Name: name, Driver: facts.driver ?? "bridge", Labels: null },
          IPAM: { Config: facts.subnet ? [{ Subnet: facts.subnet, Gateway: "10.99.9.1" }] : [] },
          Options: { "com.docker.network.bridge.name": marked(name) },
        }))
      : (containers ?? []).map(({ name }, index) => ({
          ...{ Id: name, Name: name, Config: { Hostname: name, Labels: null }, HostConfig: { NetworkMode: "x" } },
          State: { Running: true, Paused: false, Pid: index + 1, ExitCode: 0 },
          NetworkSettings: {
            SandboxKey: "",
            Networks: Object.fromEntries(
              numbered
                .filter(({ pid }) => pid === index + 1)
                .map((each) => [each.network, { IPAddress: each.address }]),
            ),
          },
        }));
  const interfaces = (pid?: number) =>
    numbered
      .filter((each) => pid === undefined || each.pid === pid)
      .map(({ index, network, cable, address }) => ({
        ...{ flags: ["UP", "LOWER_UP"], linkinfo: { info_kind: "veth" } },
        ...(pid === undefined
          ? { ifname: marked(`veth${index}`), ifindex: index, link_index: 1000 + index, master: marked(network) }
          : { ifname: marked(`eth${cable}`), ifindex: 1000 + index, link_index: index }),
        addr_info: pid === undefined ? [] : [{ family: "inet", local: address, prefixlen: 24 }],
      }));
  const firewall = [
    "iptables iptables v1.8.9 (nf_tables)",
    ...[
      "*filter",
      ":FORWARD DROP [0:0]",
      `:${ISOLATION}-1 - [0:0]`,
      `:${ISOLATION}-2 - [0:0]`,
      `-A FORWARD -j ${ISOLATION}-1`,
    ],
    ...bridges.flatMap(({ bridge }) => [
      `-A ${ISOLATION}-1 -i ${bridge} ! -o ${bridge} -j ${ISOLATION}-2`,
      `-A ${ISOLATION}-2 -o ${bridge} -j DROP`,
    ]),
    ...["*nat", ":POSTROUTING ACCEPT [0:0]"],
    ...bridges.map(({ bridge, subnet = "0.0.0.0/0" }) => `-A POSTROUTING -s ${subnet} ! -o ${bridge} -j MASQUERADE`),
  ].map((line, index) => (index === 0 ? line : `rules.nft ${line}`));
  const runner: Runner = async (command) => {
    const line = command.join(" ");
    if (/^docker (ps|network ls) /.test(line)) return "some";
    if (/^docker \w+ inspect/.test(line)) return JSON.stringify(inspected(command));
    if (line.startsWith("ip -o route get")) return `${command.at(-1)} dev ${marked("uplink")}`;
    if (line.endsWith("address show")) {
      const pid = /--target (\d+)/.exec(line)?.[1];
      return JSON.stringify(interfaces(pid === undefined ? undefined : Number(pid)));
    }
    if (line.includes("iptables-nft-save")) return firewall.join("\n");
    throw new Error(`no answer to ${line.slice(0, 80)}`);
  };
  return { name: on ?? "this host", on, session: openSession(on ?? "this host", runner) };
}

describe("what lab explain prints of a way", () => {
  it("is on the host that it names, between all pairs of hosts and containers", async () => {
    const outputs = { ...(await built("practice", EVERYTHING)), hosts: {} };
    const { topology } = outputs;
    const names = new Set(topology.nodes.map(({ id }) => hostOf(id)));
    const hosts = [...names].map((on) => hostWith(topology, on));
    const here = hosts.find(({ on }) => on === undefined) ?? assert.fail();
    const context: Context = { environment: "practice", outputs, here, hosts };
    const markOf = (id: string) => hostOf(id) ?? "here";
    const marksIn = (text: string | undefined) => [...(text ?? "").matchAll(/~([\w-]+)/g)].map(([, mark]) => mark);
    // Of objects on the same networks one is enough.
    const ends = new Map(
      topology.nodes
        .filter(({ kind }) => kind === "host" || kind === "container")
        .map(({ id, kind, name }) => {
          const networks = topology.links.flatMap(({ from, to }) => (from === id ? to : []));
          return [[kind, ...(networks.length > 0 ? networks : [id])].join(), { id, kind, name }] as const;
        }),
    );
    const found = [];
    for (const { id, kind, name } of ends.values()) {
      const text = kind === "host" ? name : `${kind}:${name}@${hostOf(id) ?? "this host"}`;
      found.push({ id, object: await findNode(context, text) });
    }
    const wrong: string[] = [];
    let [rules, entries] = [0, 0];
    for (const from of found) {
      for (const to of found) {
        const path = pathBetween(topology, from.id, to.id);
        const { text } = await explainPath(context, from.object, to.object);
        const [, picture = "", rows = ""] = text.split("\n\n");
        const told = [
          ...path.hops.map((hop, index) => [hop.from, picture.split("\n")[2 * (index + 1)]] as const),
          ...rows
            .split("\n")
            .flatMap((row) => (row.startsWith("Rule:") && path.blocked ? [[path.at, row] as const] : [])),
        ];
        for (const [id, line] of told) {
          const marks = marksIn(line);
          if (marks.some((mark) => mark !== markOf(id)))
            wrong.push(`${from.id} to ${to.id}, on ${markOf(id)}: ${line}`);
          entries += marks.length;
        }
        rules += rows.split("\n").filter((row) => row.startsWith("Rule:")).length;
      }
    }
    assert.deepEqual(wrong, []);
    assert.ok(entries > 500 && rules > 50, `${entries} ${rules}`);
  }).timeout(60_000);
});
