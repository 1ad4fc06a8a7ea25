import { hostId, objectName } from "../../../components/internal/index.ts";
import { hostOfSource, isHost, type Source, type Target } from "../../../stacks/checks/fields.ts";
import type { Check } from "../../../stacks/checks/kinds.ts";
import type { Topology, TopologyNode } from "../../../stacks/topology/topology.ts";
import { EVERY_ADDRESS } from "../../../stacks/values/fields.ts";
import { participantsOf } from "../../verify/checks/kinds.ts";
import type { ParticipantFields } from "../../verify/checks/participants.ts";
import type { CheckResult } from "../../verify/checks/verify.ts";
import { identityOf } from "../../verify/declared/ours.ts";
import { memberNodeOf } from "../../verify/declared/outputs.ts";
import { pathBetween } from "../../verify/topology/paths.ts";
import { linkId, type ModelCheck } from "./model.ts";

/**
 * Converts check results for the diagram. Each result gets the ids of the nodes that the check
 * tests, and of the links on the path between those nodes.
 */
export function toModelChecks(
  environment: string,
  topology: Topology,
  results: readonly CheckResult[],
): ModelCheck[] {
  const find = nodeFinder(environment, topology);
  return results.map(({ check, passed, actual }) => {
    const { id, row, lab, title } = check;
    const nodes = [...new Set(testedNodeIds(check, find))].filter((node) => node !== undefined);
    return { id, row, lab, title, passed, actual, nodes, links: linksOf(topology, check, nodes) };
  });
}

/**
 * Returns the ids of the topology nodes that a check tests. If the check sends packets, the sender
 * comes first.
 */
function testedNodeIds(
  check: Check,
  { node, host, member, published, end }: ReturnType<typeof nodeFinder>,
): (string | undefined)[] {
  const { from, to, at = from, port } = check as ParticipantFields & { readonly port?: number };
  if (to) {
    const source = from ?? "host";
    const sender = end(source);
    const publishedPort = isHost(source) ? published(to, port, hostOfSource(source)) : undefined;
    return [sender, publishedPort ?? end(to)];
  }
  if (at) return [end(at)];
  if (check.kind === "store") return [host(check.on), member(check.on)];
  const participants = participantsOf(check);
  const objects = participants.filter(({ kind }) => kind !== "host");
  return objects.length > 0
    ? objects.map(({ kind, name, on }) => node(kind, name, on))
    : participants.map(({ name }) => member(name) ?? host(name));
}

function nodeFinder(environment: string, topology: Topology) {
  const { nodes, links } = topology;
  const member = (on: string) => memberNodeOf(topology, on)?.id;
  const node = (kind: TopologyNode["kind"], name: string, on?: string) =>
    nodes.find((each) => each.kind === kind && each.name === name && each.in === hostId(on))?.id;
  /** Returns the node id of the host named `on`, or of the workstation if no name is given. */
  const host = (on?: string) => nodes.find(({ id }) => id === hostId(on))?.id;
  /**
   * Returns the node id of the published port that the host `on` reaches when it connects to the
   * given address and port.
   */
  const published = (
    to: Target,
    port: number | undefined,
    on: string | undefined,
  ): string | undefined => {
    if (!("address" in to)) return undefined;
    const addresses = to.address === "127.0.0.1" ? [to.address, EVERY_ADDRESS] : [to.address];
    return addresses.map((address) => node("port", `${address}:${port}`, on)).find(Boolean);
  };
  /**
   * Returns the id of the node that has the given IP address. If `address` is a name instead,
   * returns the id of the container with that name.
   */
  const addressOwner = (address: string): string | undefined =>
    links.find(({ facts }) => facts.toAddress?.startsWith(`${address}/`))?.to ??
    links.find(({ facts }) => facts.fromAddress?.replace(/\/.*/, "") === address)?.from ??
    nodes.find(
      ({ kind, name }) =>
        kind === "container" &&
        [address, objectName(identityOf(environment), address)].includes(name),
    )?.id;
  /** Returns the node id for the source or the target of a check's packets. */
  const end = (place: Source | Target): string | undefined => {
    if (place === "host") return host();
    if ("container" in place) return node("container", place.container, place.on);
    if ("namespace" in place) return node("namespace", place.namespace, place.on);
    if ("host" in place) return host(place.host);
    if ("gateway" in place) return node("network", place.gateway, place.on);
    return addressOwner(place.address);
  };
  return { node, host, member, published, end };
}

/**
 * Returns the ids of the links to highlight for a check. A check that expects packets to arrive
 * gets every link on the path, and a check that expects packets to be blocked gets none. A check
 * that sends no packets gets the direct link between its two objects.
 */
function linksOf(topology: Topology, check: Check, [from, to]: readonly string[]): string[] {
  if (from === undefined || to === undefined) return [];
  if (!("to" in check))
    return topology.links.filter((link) => link.from === from && link.to === to).map(linkId);
  if ("expect" in check && ["silence", "closed", "blocked"].includes(check.expect)) return [];
  const { hops } = pathBetween(topology, from, to);
  return hops
    .map(({ link }) => link)
    .filter((link) => link !== undefined)
    .map(linkId);
}
