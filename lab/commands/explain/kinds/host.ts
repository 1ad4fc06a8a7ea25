import { hostId } from "../../../../components/internal/index.ts";
import { clusterStore, engineVersion } from "../../../hosts/engineInfo.ts";
import { etcdSelf } from "../../../hosts/etcd.ts";
import { formatInterface } from "../../../hosts/interfaces.ts";
import { machineNames } from "../../../hosts/machines.ts";
import { observe } from "../../../hosts/observe.ts";
import { routesOf } from "../../../hosts/routes.ts";
import { swarmRole } from "../../../hosts/swarm.ts";
import type { EnvironmentContext, EnvironmentHost } from "../../../verify/findings/context.ts";
import { hostFaults, memberFaults, memberOn } from "../../../verify/findings/host.ts";
import { withTrafficFaults } from "../../../verify/findings/traffic.ts";
import { labelled } from "../../terminal/table.ts";
import type { Finder } from "../finder.ts";
import { type Explanation, explanation, faultRows } from "../format.ts";

export const findHost: Finder = async (context, hosts, name) => {
  const isMeant = ({ on }: EnvironmentHost) =>
    on === undefined ? ["this host", "host"].includes(name) : on === name;
  const host = [...hosts, context.here].find(isMeant);
  return host && { name, id: hostId(host.on), explain: () => explainHost(context, host) };
};

async function explainHost(
  context: EnvironmentContext,
  host: EnvironmentHost,
): Promise<Explanation> {
  const { session, name, on } = host;
  const { environment, outputs } = context;
  const head =
    on === undefined
      ? "this host runs the lab command"
      : `${name} is a host of the environment, at ${outputs.hosts[on]?.address}`;
  if (!context.hosts.includes(host))
    return explanation([], `${head}, and has no part of the environment`);
  const faults = await hostFaults(host);
  if (faults.length > 0) return explanation(faults, head, labelled(faultRows(faults)));
  const otherFaults = await withTrafficFaults(context, hostId(on), [
    ...((await host.machine?.()) ?? []),
    ...(await memberFaults(context, host)),
  ]);
  const seen = observe(session);
  const declaredMember = memberOn(context, on);
  const [engine, store, role, member, routes, containers, interfaces, networks] = await Promise.all(
    [
      engineVersion(session),
      clusterStore(session),
      swarmRole(session),
      declaredMember && etcdSelf(declaredMember),
      routesOf(session),
      seen.containers(),
      seen.interfaces(),
      seen.networks(),
    ],
  );
  const isOwn = ({ labels }: { readonly labels: Readonly<Record<string, string>> }) =>
    labels["dockernet.stack"] === environment;
  const own = [...containers.values()].filter(isOwn);
  const bridgeNetworks = [...networks.values()].filter(({ driver }) => driver === "bridge");
  const bridges = new Map(bridgeNetworks.map((each) => [each.bridge, each]));
  const shown = interfaces.filter((each) => {
    const network = bridges.get(each.name);
    return (
      (each.kind !== "veth" || each.addresses.length > 0) &&
      (!network || network.name === "bridge" || isOwn(network))
    );
  });
  const ofNetwork = (bridge: string) =>
    bridges.has(bridge) ? ` of the network ${bridges.get(bridge)?.name}` : "";
  const machine = machineNames(outputs.topology).get(on ?? "");
  const rows: string[][] = [];
  if (machine !== undefined)
    rows.push(["machine", `the virtual machine ${machine}, which QEMU runs on this host`]);
  rows.push([
    "engine",
    `Docker ${engine ?? "(version unknown)"}, with ${containers.size} containers, ` +
      `${own.length} of this environment`,
  ]);
  if (role === undefined) {
    rows.push(["store", (store?.url ?? "no answer") || "none: its networks are local"]);
  } else {
    rows.push(["swarm", `${role}: the managers store multi-host networks`]);
  }
  if (member) rows.push(["etcd", `member ${member.name}, ${member.role}`]);
  for (const each of shown)
    rows.push(["interface", `${formatInterface(each)}${ofNetwork(each.name)}`]);
  const hiddenCount = interfaces.length - shown.length;
  rows.push(["not shown", `${hiddenCount} veth interfaces and bridges of unrelated networks`]);
  for (const route of routes) {
    const usesShownInterface = shown.some((each) => `${route} `.includes(` dev ${each.name} `));
    if (usesShownInterface) rows.push(["route", route.trim()]);
  }
  return explanation(otherFaults, head, labelled([...rows, ...faultRows(otherFaults)]));
}
