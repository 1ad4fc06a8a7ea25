import { hostOf, nodeId } from "../../../components/internal/index.ts";
import { node } from "../../../stacks/topology/parts.ts";
import type { Topology, TopologyLink } from "../../../stacks/topology/topology.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { readJournal } from "../../operate/state/journal.ts";
import { verify } from "../../verify/checks/verify.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { contextOf } from "../../verify/findings/context.ts";
import { unexpectedObjectsOn } from "../../verify/findings/presence.ts";
import { undeclaredAttachmentsOn } from "../../verify/findings/undeclared.ts";
import { toModelChecks } from "./checkMarks.ts";
import {
  canInspectHost,
  inspectModelLink,
  inspectModelNode,
  type LiveObservation,
  type NodeOnHost,
} from "./live.ts";
import { linkId, type Model, type ModelCheck, offlineModel } from "./model.ts";

/**
 * Inspects the hosts and runs the environment's checks. Returns the topology with the live state of
 * every node and link, and with the check results.
 */
export async function liveModel(environment: string, outputs: Outputs): Promise<Model> {
  const { topology } = outputs;
  const generatedAt = new Date().toISOString().replace(/\.\d+/, "");
  const { here, hosts } = contextOf(environment, outputs);
  const reached = (
    await Promise.all(hosts.map(async (host) => ((await canInspectHost(host)) ? [host] : [])))
  ).flat();
  const own = await withUnexpected(environment, topology, reached);
  const fullModel = offlineModel(
    environment,
    await withUndeclared(environment, topology, own, reached),
  );
  const inspectableHosts = hosts.includes(here) ? reached : [here, ...reached];
  const places = new Map(
    fullModel.nodes.map((node): [string, NodeOnHost] => {
      const on = hostOf(node.id);
      return [node.id, { node, host: inspectableHosts.find((host) => host.on === on) }];
    }),
  );
  const placeOf = (id: string) => places.get(id) as NodeOnHost;
  const [nodes, links] = await Promise.all([
    Promise.all(fullModel.nodes.map(({ id }) => inspectModelNode(placeOf(id)))),
    Promise.all(
      fullModel.links.map((link) => inspectModelLink(link, placeOf(link.from), placeOf(link.to))),
    ),
  ]);
  // Run the checks only after the hosts have been inspected. Checks send packets and briefly run a
  // container, which would otherwise show up in the diagram.
  const checks = toModelChecks(environment, topology, await verify(outputs));
  const declaredIds = idsOf(topology);
  const ownIds = idsOf(own);
  const failures = checks.filter(({ passed }) => !passed);
  const drill = readJournal(environment);
  const withLiveState = <T extends { readonly id: string }>(
    part: T,
    found: LiveObservation | undefined,
  ) => ({
    ...part,
    ...found,
    ...(drill?.node === part.id && { live: { ...found?.live, symptom: drill.symptom } }),
    ...(!declaredIds.has(part.id) && {
      state: ownIds.has(part.id) ? ("unexpected" as const) : ("undeclared" as const),
    }),
    failed: failures.filter((check) => blames(check, part.id)).map(({ id }) => id),
  });
  return {
    ...fullModel,
    live: true,
    generatedAt,
    nodes: fullModel.nodes.map((node, index) => withLiveState(node, nodes[index])),
    links: fullModel.links.map((link, index) => withLiveState(link, links[index])),
    checks,
  };
}

const idsOf = ({ nodes, links }: Topology): Set<string> =>
  new Set([...nodes.map(({ id }) => id), ...links.map(linkId)]);

/**
 * True if a failed check should mark the node or link with this id as failed. A check that tests a
 * path marks the path's links, and any other check marks the nodes that it tests.
 */
const blames = ({ nodes, links }: ModelCheck, id: string): boolean =>
  (links.length > 0 ? links : nodes).includes(id);

/**
 * Returns the topology extended by the objects that carry the environment's labels but are not
 * declared in the environment's settings.
 */
async function withUnexpected(
  environment: string,
  topology: Topology,
  hosts: readonly ObservedHost[],
): Promise<Topology> {
  const nodes = [...topology.nodes];
  const links = [...topology.links];
  for (const host of hosts) {
    const unexpected =
      (await ignoreProbeError(unexpectedObjectsOn(environment, topology, host))) ?? [];
    nodes.push(...unexpected);
    const containers = await host.session.containers();
    for (const { id: from, name } of unexpected.filter(({ kind }) => kind === "container")) {
      const cables = Object.keys(containers.get(name)?.addresses ?? {}).map(
        (network): TopologyLink => ({
          kind: "veth",
          from,
          to: nodeId("network", network, host.on),
          facts: {},
        }),
      );
      links.push(...cables.filter(({ to }) => nodes.some(({ id }) => id === to)));
    }
  }
  return { nodes, links };
}

/**
 * Returns the topology of the environment's own objects (`own`), extended by the network
 * connections that the settings do not declare, such as a container that someone attached to one of
 * the environment's networks by hand.
 */
async function withUndeclared(
  environment: string,
  declared: Topology,
  own: Topology,
  hosts: readonly ObservedHost[],
): Promise<Topology> {
  const nodes = new Map(own.nodes.map((each) => [each.id, each]));
  const links = [...own.links];
  for (const host of hosts) {
    const undeclared =
      (await ignoreProbeError(undeclaredAttachmentsOn(environment, declared, host))) ?? [];
    for (const { container, network } of undeclared) {
      const from = node("container", container, host.on, {});
      const to = node("network", network, host.on, {});
      for (const end of [from, to]) if (!nodes.has(end.id)) nodes.set(end.id, end);
      const kind = network === "host" || network === "none" ? "attached" : "veth";
      links.push({ kind, from: from.id, to: to.id, facts: {} });
    }
  }
  return { nodes: [...nodes.values()], links };
}
