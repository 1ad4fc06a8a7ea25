import { objectName } from "../../../components/lib/util/identity.ts";
import { hostId } from "../../../components/lib/util/nodeId.ts";
import { hostOfSource, isHost, type Source, type Target } from "../../../stacks/checks/fields.ts";
import type { Check } from "../../../stacks/checks/kinds.ts";
import { EVERY_ADDRESS } from "../../../stacks/settings/fields.ts";
import type { Topology, TopologyNode } from "../../../stacks/topology/topology.ts";
import { participantsOf } from "../../verify/checks/kinds.ts";
import type { ParticipantFields } from "../../verify/checks/participants.ts";
import type { CheckResult } from "../../verify/checks/verify.ts";
import { identityOf } from "../../verify/declared/ours.ts";
import { pathBetween } from "../../verify/topology/paths.ts";
import { linkId, type ModelCheck } from "./model.ts";

/** Check results, each with the nodes that it concerns and the links on the path between them. */
export function withMarks(
  environment: string,
  topology: Topology,
  results: readonly CheckResult[],
): ModelCheck[] {
  const find = finderIn(environment, topology);
  return results.map(({ check, passed, actual }) => {
    const { id, row, lab, title } = check;
    const nodes = [...new Set(marked(check, find))].flatMap((node) => node ?? []);
    return { id, row, lab, title, passed, actual, nodes, links: linksOf(topology, check, nodes) };
  });
}

/** Ids of the nodes that a check concerns, in the order in which packets pass them. */
function marked(
  check: Check,
  { node, host, published, end }: ReturnType<typeof finderIn>,
): (string | undefined)[] {
  const { from, to, at = from, port } = check as ParticipantFields & { readonly port?: number };
  if (to) {
    const source = from ?? "host";
    return [
      end(source),
      (isHost(source) ? published(to, port, hostOfSource(source)) : undefined) ?? end(to),
    ];
  }
  if (at) return [end(at)];
  if (check.kind === "store") return [host(check.on), node("member", check.on, check.on)];
  const participants = participantsOf(check);
  const objects = participants.filter(({ kind }) => kind !== "host");
  return objects.length > 0
    ? objects.map(({ kind, name, on }) => node(kind, name, on))
    : participants.map(({ name }) => node("member", name, name) ?? host(name));
}

function finderIn(environment: string, { nodes, links }: Topology) {
  const node = (kind: TopologyNode["kind"], name: string, on?: string) =>
    nodes.find((each) => each.kind === kind && each.name === name && each.in === hostId(on))?.id;
  /** A host by its name; without a name, the host that runs `lab`. */
  const host = (on?: string) => nodes.find(({ id }) => id === hostId(on))?.id;
  /** The published port of a host that it reaches at this target. */
  const published = (
    to: Target,
    port: number | undefined,
    on: string | undefined,
  ): string | undefined => {
    if (!("address" in to)) return undefined;
    const addresses = to.address === "127.0.0.1" ? [to.address, EVERY_ADDRESS] : [to.address];
    return addresses.map((address) => node("port", `${address}:${port}`, on)).find(Boolean);
  };
  /** Id of the owner of an address. A name stands for the container of that name. */
  const holder = (address: string): string | undefined =>
    links.find(({ facts }) => facts.toAddress?.startsWith(`${address}/`))?.to ??
    links.find(({ facts }) => facts.fromAddress?.replace(/\/.*/, "") === address)?.from ??
    nodes.find(
      ({ kind, name }) =>
        kind === "container" &&
        [address, objectName(identityOf(environment), address)].includes(name),
    )?.id;
  /** Start or end of packets. */
  const end = (place: Source | Target): string | undefined => {
    if (place === "host") return host();
    if ("container" in place) return node("container", place.container, place.on);
    if ("namespace" in place) return node("namespace", place.namespace, place.on);
    if ("host" in place) return host(place.host);
    if ("gateway" in place) return node("network", place.gateway, place.on);
    return holder(place.address);
  };
  return { node, host, published, end };
}

/**
 * Ids of the links that a check marks: the whole path if packets should arrive, or the link between
 * two objects.
 */
function linksOf(topology: Topology, check: Check, [from, to]: readonly string[]): string[] {
  if (from === undefined || to === undefined) return [];
  if (!("to" in check))
    return topology.links.filter((link) => link.from === from && link.to === to).map(linkId);
  if ("expect" in check && ["silence", "closed", "blocked"].includes(check.expect)) return [];
  return pathBetween(topology, from, to).hops.flatMap(({ link }) => (link ? [linkId(link)] : []));
}
