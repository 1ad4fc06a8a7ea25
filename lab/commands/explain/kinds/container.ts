import { LAB_LABEL, nodeId } from "../../../../components/internal/index.ts";
import { addressClass } from "../../../hosts/addresses.ts";
import { type Container, nameInTopology, SERVICE_LABEL } from "../../../hosts/containers.ts";
import { etcFile } from "../../../hosts/etc/read.ts";
import { observe } from "../../../hosts/observe.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import { EMBEDDED_DNS, readResolvConf } from "../../../hosts/resolver.ts";
import { mergeDiagnoses } from "../../../network/diagnosis/reach.ts";
import { flowOf, type Path } from "../../../network/trace/path.ts";
import { trace } from "../../../network/trace/trace.ts";
import { containerFaults } from "../../../verify/findings/container.ts";
import type { EnvironmentContext, EnvironmentHost } from "../../../verify/findings/context.ts";
import { environmentNamespaceGraph } from "../../../verify/findings/inventory.ts";
import { mergeWithProbeFindings, withTrafficFaults } from "../../../verify/findings/traffic.ts";
import { labelled } from "../../terminal/table.ts";
import { hopRows } from "../diagnosis.ts";
import { finderOnHosts } from "../finder.ts";
import { type Explanation, explanation, faultRows, pathDiagram } from "../format.ts";
import { probeFromWorkstation, servedPort } from "../probe.ts";

export const findContainer = finderOnHosts("container", async (context, host, names) => {
  const containers = await host.session.containers();
  const found = names.map((each) => containers.get(each)).find(Boolean);
  if (!found) return undefined;
  const name = nameInTopology(found);
  // Some containers exist only to keep alive a network namespace that plays a machine outside the
  // Docker host. For such a container, trace packets to that namespace.
  const heldNamespace = context.outputs.topology.nodes.find(
    (each) => each.kind === "namespace" && each.name === name,
  );
  const id = heldNamespace?.id ?? nodeId("container", name, host.on);
  return { name, id, explain: (port) => explainContainer(context, host, found, port) };
});

async function explainContainer(
  context: EnvironmentContext,
  host: EnvironmentHost,
  container: Container,
  port: number | undefined,
): Promise<Explanation> {
  const { addresses, published, running, labels } = container;
  const service = nameInTopology(container);
  const lab = labels[LAB_LABEL];
  const id = nodeId("container", service, host.on);
  const [ownFaults, networks] = await Promise.all([
    containerFaults(context, host, service),
    ignoreProbeError(host.session.networks()),
  ]);
  // The workstation has routes only to containers on local bridge networks, so probe only an
  // address on a local bridge network.
  const [, address] =
    Object.entries(addresses).find(
      ([name]) => host === context.here && networks?.get(name)?.driver === "bridge",
    ) ?? [];
  const [known, seen] = await Promise.all([
    withTrafficFaults(context, id, ownFaults),
    address
      ? probeFromWorkstation(context, address, port ?? servedPort(context, id), id)
      : mergeDiagnoses(),
  ]);
  const faults = mergeWithProbeFindings(known, seen.faults);
  const task = service === container.name ? "" : `, a task of the service ${service},`;
  const ofLab = lab ? `, of the lab ${lab}` : "";
  const status = running ? "running" : "stopped";
  const head = `${container.name} is a container${task} on ${host.name}${ofLab}, ${status}`;
  if (!running) return explanation(faults, head, labelled(faultRows(faults)));
  const paths = ((await ignoreProbeError(outboundPaths(context, host, container))) ?? []).map(
    hopRows,
  );
  const facts = [
    ...Object.entries(addresses).map(([network, address]) => [
      "address",
      address === ""
        ? withoutAddress(host, network)
        : `${address} on ${network}, ${addressClass(address)}`,
    ]),
    ["published", published.join(", ") || "no ports"],
    ["names", await nameServer(host, container)],
  ];
  return explanation(
    faults,
    head,
    ...paths.map(pathDiagram),
    labelled([...facts, ...seen.rows, ...faultRows(faults)]),
  );
}

function withoutAddress(host: EnvironmentHost, network: string): string {
  if (network === "none")
    return "none: the container has only a loopback interface, so no traffic gets in or out";
  if (network === "host")
    return `none: the container has the network of ${host.name} itself, with all its interfaces`;
  return `none on the network ${network}`;
}

async function nameServer({ session }: EnvironmentHost, container: Container) {
  const { name, addresses, details, labels } = container;
  const { aliases, links } = details;
  const ownNames = [...Object.values(aliases).flat(), labels[SERVICE_LABEL] ?? name];
  const resolv = await ignoreProbeError(etcFile(session, "resolv.conf", container));
  if (!resolv) return "its /etc/resolv.conf could not be read";
  const linked = [...links].map(
    ([alias, target]) => `${alias} (${target}, by its link in /etc/hosts)`,
  );
  const [network = "none"] = Object.keys(addresses);
  const knownAs = [...new Set([name, ...ownNames])].join(", ");
  const resolver = readResolvConf(resolv.text).servers.includes(EMBEDDED_DNS)
    ? `asks Docker's name server at 127.0.0.11, which knows it as ${knownAs}`
    : `does not use Docker's name server: the network ${network} has none`;
  return linked.length > 0 ? `${resolver}; knows ${linked.join(", ")}` : resolver;
}

/**
 * A documentation address (RFC 5737) that stands for the internet in route lookups. No packet is
 * sent to this address.
 */
const INTERNET_ADDRESS = "203.0.113.1";

/**
 * Traces a container's outgoing paths. One path leads to the internet. On each other network of the
 * container, a path leads to the gateway or, on an overlay, to a container on another host.
 */
async function outboundPaths(
  context: EnvironmentContext,
  host: EnvironmentHost,
  container: Container,
): Promise<Path[]> {
  const graph = environmentNamespaceGraph(context);
  const netns = await graph.ofContainer(host, container);
  const to = (address: string) => ignoreProbeError(trace(graph, netns, flowOf(address)));
  const outward = await to(INTERNET_ADDRESS);
  const attached = (await graph.hostNamespaces(host)).networks.filter(
    ({ name }) => container.addresses[name],
  );
  const others = attached.map(async (network) => {
    if (outward?.hops[0]?.flow.source === container.addresses[network.name]) return undefined;
    const peer =
      network.driver === "overlay"
        ? (await observe(host.session).overlay(network))?.neighbours[0]?.address
        : undefined;
    const address = peer ?? network.gateway;
    return address === undefined ? undefined : to(address);
  });
  return [...(await Promise.all(others)), outward].filter((path) => path !== undefined);
}
