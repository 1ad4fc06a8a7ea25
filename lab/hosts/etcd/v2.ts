import * as z from "zod";

/**
 * A 64-bit etcd integer: an index, a revision or a lease ID. Values too large for a JavaScript
 * number are kept as strings of digits.
 */
export const Count = z.union([z.int(), z.string().regex(/^-?\d+$/)]);

/** A key or directory in a response of etcd's v2 API. */
const Node = z.object({
  key: z.string().optional(),
  dir: z.boolean().optional(),
  value: z.string().optional(),
  sha256: z.string().optional(),
  modifiedIndex: Count.optional(),
  expiration: z.string().optional(),
  get nodes() {
    return z.array(Node).optional();
  },
});
type Node = z.infer<typeof Node>;

export const V2Response = z.object({ node: Node });
export const KeyNotFound = z.object({ errorCode: z.literal(100) });

/**
 * Returns all keys below a node of etcd's v2 tree. Empty directories are ignored, because they are
 * only left over from deleted keys.
 */
export function leafKeys(node: Node, isKept: (node: Node) => boolean = () => true): Node[] {
  if (!isKept(node)) return [];
  return node.dir ? (node.nodes ?? []).flatMap((each) => leafKeys(each, isKept)) : [node];
}

/** Returns the keys below a node that do not expire. */
export const lastingKeys = (node: Node): Node[] =>
  leafKeys(node, ({ expiration }) => expiration === undefined);
