import { hostOf, parseNodeId } from "../../../stacks/topology/nodeId.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { type Context, environmentHost } from "../../findings/context.ts";
import { isolation, masquerade, publishing } from "../../observe/firewall/needed.ts";
import { type Host, observe } from "../../observe/observe.ts";
import { routeTo } from "../../observe/routes.ts";
import type { Hop } from "../../topology/paths.ts";

export interface Errand {
  /** Destination address, if known. */
  readonly target: string | undefined;
  readonly networks: readonly TopologyNode[];
}

/** The current kernel entries behind a hop: a cable, a route, a rule, a forwarding entry. */
export async function entriesOf(
  context: Context,
  { from, to, link, by }: Hop,
  { target, networks }: Errand,
): Promise<string[]> {
  const { nodes } = context.outputs.topology;
  const [start, end] = [nodes.find(({ id }) => id === from), nodes.find(({ id }) => id === to)];
  if (!start || !end) return [];
  const host = environmentHost(context, hostOf(start.id));
  const own = networks.filter(({ id }) => hostOf(id) === host.on);
  const nat = by.startsWith("NAT:") ? await natEntries(host, own) : [];
  if (link?.kind === "veth") return [...nat, ...(await cableEntries(context, [start, end]))];
  if (link?.kind === "publish") {
    const firewall = await observe(host.session).firewall();
    return firewall ? publishing(firewall, start.facts.port ?? "").map(({ text }) => text) : [];
  }
  if (link?.kind === "vxlan") return tunnelEntries(host, start.name, target);
  if (start.kind !== "host" || target === undefined) return nat;
  return [...nat, (await routeTo(host.session, target)) ?? "no route"];
}

async function cableEntries(context: Context, both: readonly TopologyNode[]): Promise<string[]> {
  const node = both.find(({ kind }) => kind === "container");
  const network = both.find(({ kind }) => kind === "network")?.name;
  if (!node || network === undefined) return [];
  const { containers, cables } = observe(environmentHost(context, hostOf(node.id)).session);
  const container = (await containers()).get(node.name);
  if (!container?.running) return [];
  return (await cables(container))
    .filter((each) => each.network?.name === network)
    .map(({ own, peer }) => {
      const port = peer && `${peer.name}, ${peer.master ? `a port of ${peer.master}` : "no port of any bridge"}`;
      return `${own.name} ${own.state} is ${port ?? `interface number ${own.peer}`}`;
    });
}

async function natEntries({ session }: Host, nodes: readonly TopologyNode[]): Promise<string[]> {
  const firewall = await observe(session).firewall();
  const subnets = nodes.flatMap(({ facts }) => facts.subnet ?? []);
  return subnets.flatMap((subnet) => (firewall && masquerade(firewall, subnet)?.text) ?? []);
}

async function tunnelEntries({ session }: Host, name: string, target: string | undefined): Promise<string[]> {
  const { networks, overlay } = observe(session);
  const network = (await networks()).get(name);
  const facts = network && (await overlay(network));
  if (!facts) return ["no container of the network runs here"];
  const mac = facts.neighbours.find(({ address }) => address === target)?.mac;
  const behind = facts.fdb.find((entry) => entry.mac === mac)?.host;
  return [
    `VXLAN network ${facts.vni}`,
    ...(mac ? [`ARP: ${target} is ${mac}`] : []),
    ...(behind ? [`FDB: ${mac} is behind ${behind}`] : []),
  ];
}

/** The rules that isolate the containers of one network from those of another one on the same host, by their ids. */
export async function isolationEntries(context: Context, apart: readonly [string, string]): Promise<string[]> {
  const seen = observe(environmentHost(context, hostOf(apart[0])).session);
  const [firewall, networks] = [await seen.firewall(), await seen.networks()];
  const [one, other] = apart.map((id) => networks.get(parseNodeId(id).name)?.bridge);
  return firewall && one && other ? isolation(firewall, one, other).map(({ text }) => text) : [];
}
