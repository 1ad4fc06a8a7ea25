import type { Model, ModelNode } from "./model.ts";

/** The box that the diagram draws for a host, around the host's nodes and nested hosts. */
export interface Frame {
  /**
   * The host that the frame shows. Undefined for the outermost frame, which is the whole diagram.
   */
  readonly host: ModelNode | undefined;
  readonly nodes: readonly ModelNode[];
  readonly frames: readonly Frame[];
}

/** Describes how the diagram groups the topology's nodes into one frame per host. */
export interface PictureLayout {
  readonly paper: Frame;
  /**
   * Returns the id of the node at which to draw a link's end. A host is drawn as a frame, which
   * cannot be the end of a link, so a link to a host ends at a node inside the frame.
   */
  readonly endOf: (id: string) => string;
  /**
   * The ids of the hosts that have links, but no node inside their frame at which the links could
   * end. The diagram draws an extra node for each of these hosts.
   */
  readonly alone: ReadonlySet<string>;
}

/**
 * Assigns every topology node to a host's frame. A practice node is a host inside a container, so
 * both share one frame, and links to that host end at the container. Links to any other host end at
 * the host's Docker network named `host`.
 */
export function pictureLayoutOf({ nodes, links }: Model): PictureLayout {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const hostByContainer = new Map<string | undefined, string>();
  for (const node of nodes) {
    if (isHostInContainer(node, byId)) hostByContainer.set(node.in, node.id);
  }
  const frameOf = ({ id, kind, in: within }: ModelNode): string | undefined => {
    if (kind === "container" && hostByContainer.has(id)) return hostByContainer.get(id);
    const parent = within === undefined ? undefined : byId.get(within);
    return kind === "host" && parent?.kind === "container" ? parent.in : within;
  };
  const frame = (host: ModelNode | undefined): Frame => {
    const children = nodes.filter((node) => frameOf(node) === host?.id);
    const frames = children.filter(({ kind }) => kind === "host").map(frame);
    return { host, nodes: children.filter(({ kind }) => kind !== "host"), frames };
  };
  const linkEndByHost = new Map<string, string>();
  for (const { id, kind, in: within, facts } of nodes) {
    if (kind === "network" && facts.driver === "host" && within !== undefined)
      linkEndByHost.set(within, id);
    const host = hostByContainer.get(id);
    if (host !== undefined) linkEndByHost.set(host, id);
  }
  const ends = new Set(links.flatMap(({ from, to }) => [from, to]));
  const alone = nodes.filter(
    ({ id, kind }) => kind === "host" && !linkEndByHost.has(id) && ends.has(id),
  );
  return {
    paper: frame(undefined),
    endOf: (id) => linkEndByHost.get(id) ?? id,
    alone: new Set(alone.map(({ id }) => id)),
  };
}

const isHostInContainer = (node: ModelNode, byId: ReadonlyMap<string, ModelNode>): boolean =>
  node.kind === "host" && node.in !== undefined && byId.get(node.in)?.kind === "container";

/**
 * Pairs each bridge network with the Docker network `host` on the same host. The diagram joins each
 * pair with a dotted line, to show that the host routes and translates (NAT) the bridge's traffic.
 */
export function routesOf({ nodes }: Model): [bridge: string, host: string][] {
  const hosts = new Map(
    nodes.filter(({ facts }) => facts.driver === "host").map((node) => [node.in, node.id]),
  );
  const routes: [bridge: string, host: string][] = [];
  for (const { id, in: within, facts } of nodes) {
    const host = hosts.get(within);
    if (facts.driver === "bridge" && host !== undefined) routes.push([id, host]);
  }
  return routes;
}
