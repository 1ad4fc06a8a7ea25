export interface NodeId {
  /** The kind of the topology graph's node, such as `container` or `network`; has no colon. */
  readonly kind: string;
  /**
   * The name that Docker or the kernel has for the object that the topology node stands for; empty
   * if the node is the workstation.
   */
  readonly name: string;
  /**
   * The name of the host that the topology node is on; undefined if the node is on the workstation
   * or is itself a host.
   */
  readonly on: string | undefined;
}

/**
 * Returns the id of a topology node: `KIND:NAME`, followed by `@HOST` if the node is on a remote
 * host. Names may contain colons, as port names do. The kernel and old engines also accept `@` in
 * names, so an id escapes `@` as `%40` and `%` as `%25`.
 */
export const nodeId = (kind: string, name: string, on: string | undefined): string =>
  `${kind}:${escaped(name)}${on === undefined ? "" : `@${escaped(on)}`}`;

export function parseNodeId(id: string): NodeId {
  const [, kind = "", name = "", on] = /^([^:]*):([^@]*)(?:@(.*))?$/s.exec(id) ?? [];
  return { kind, name: unescaped(name), on: on === undefined ? undefined : unescaped(on) };
}

/** Returns the topology id of the named host. Pass undefined for the workstation. */
export const hostId = (host: string | undefined): string => nodeId("host", host ?? "", undefined);

/**
 * Returns the name of the host that a topology node is on, or the node's own name if the node is a
 * host. Returns undefined for the workstation.
 */
export function hostOf(id: string): string | undefined {
  const { kind, name, on } = parseNodeId(id);
  return kind === "host" ? name || undefined : on;
}

const escaped = (text: string): string => text.replace(/[%@]/g, encodeURIComponent);
const unescaped = (text: string): string => text.replace(/%(25|40)/g, decodeURIComponent);
