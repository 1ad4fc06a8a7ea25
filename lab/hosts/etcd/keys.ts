import { createHash } from "node:crypto";
import * as z from "zod";
import { counted } from "../../../components/internal/index.ts";
import { parseJsonOrUndefined } from "../readJson.ts";

/**
 * A 64-bit etcd integer: an index, a revision or a lease ID. Values too large for a JavaScript
 * number are kept as strings of digits.
 */
const Count = z.union([z.int(), z.string().regex(/^-?\d+$/)]);

/**
 * Matches a JSON field whose number has so many digits that JavaScript may round it. Text inside a
 * JSON string never matches, because every quote in a string is preceded by a backslash.
 */
const LONG = /(\w": ?)(-?\d{16,})/g;

/**
 * Parses an etcd JSON response without rounding 64-bit numbers. Returns undefined if the text is
 * not JSON.
 */
const parsedExactly = (text: string | undefined): unknown =>
  parseJsonOrUndefined(text?.replaceAll(LONG, '$1"$2"'));

/**
 * A key stored in an etcd cluster. Keys that expire are never listed, because they change
 * constantly.
 */
export const EtcdKey = z.strictObject({
  api: z.enum(["v2", "v3"]),
  /** The key's name, base64-encoded for the v3 API. */
  key: z.string(),
  /** The etcd index (v2) or revision (v3) at which the key last changed. */
  index: Count,
  /** The SHA-256 hash of the key's value. */
  value: z.string(),
});
export type EtcdKey = z.infer<typeof EtcdKey>;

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
const V3 = z.object({
  kvs: z
    .array(
      z.object({
        key: z.string(),
        mod_revision: Count,
        value: z.string().optional(),
        sha256: z.string().optional(),
        lease: Count.default(0),
      }),
    )
    .default([]),
});

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

/**
 * Returns the SHA-256 hash of a key's value. A host with python3 sends the hash instead of the
 * value; otherwise the hash is computed locally.
 */
const hashOf = (found: Pick<Node, "value" | "sha256">): string =>
  found.sha256 ?? sha256(found.value ?? "");

/**
 * Parses the key listings of etcd's v2 and v3 APIs into one list. Returns undefined if either
 * response is invalid.
 */
export function readKeys(v2: string | undefined, v3: string | undefined): EtcdKey[] | undefined {
  const v2Response = V2Response.safeParse(parsedExactly(v2));
  const v3Response = V3.safeParse(parsedExactly(v3));
  if (!v2Response.success || !v3Response.success) return undefined;
  const v3Keys = v3Response.data.kvs
    .filter(({ lease }) => lease === 0)
    .map(
      (found): EtcdKey => ({
        api: "v3",
        key: found.key,
        index: found.mod_revision,
        value: hashOf(found),
      }),
    );
  const v2Keys = leafKeys(v2Response.data.node, ({ expiration }) => expiration === undefined).map(
    (found): EtcdKey => ({
      api: "v2",
      key: found.key ?? "",
      index: found.modifiedIndex ?? 0,
      value: hashOf(found),
    }),
  );
  return [...v2Keys, ...v3Keys];
}

/**
 * Returns all keys below a node of etcd's v2 tree. Empty directories are ignored, because they are
 * only left over from deleted keys.
 */
export function leafKeys(node: Node, isKept: (node: Node) => boolean = () => true): Node[] {
  if (!isKept(node)) return [];
  return node.dir ? (node.nodes ?? []).flatMap((each) => leafKeys(each, isKept)) : [node];
}

/**
 * A summary of an etcd cluster's contents: the number of v2 keys, the number of v3 keys, and one
 * hash over all keys.
 */
export const Digest = z.strictObject({ v2: z.int(), v3: z.int(), sha256: z.string() });
export type Digest = z.infer<typeof Digest>;

const nameOf = ({ api, key }: EtcdKey): string => `${api} ${key}`;
const lineOf = (key: EtcdKey): string => `${nameOf(key)} ${key.index} ${key.value}`;

export const digestOf = (keys: readonly EtcdKey[]): Digest => ({
  v2: keys.filter(({ api }) => api === "v2").length,
  v3: keys.filter(({ api }) => api === "v3").length,
  sha256: sha256(keys.map(lineOf).sort().join("\n")),
});

export const formatKeyCounts = ({ v2, v3 }: Digest): string =>
  `${counted(v2, "key")} of the v2 API and ${v3} of the v3 API`;

/**
 * Formats an etcd key's name for display. Names from the v3 API are decoded from base64 and quoted.
 */
export const readableKey = ({ api, key }: EtcdKey): string =>
  api === "v2" ? key : JSON.stringify(Buffer.from(key, "base64").toString("utf8"));

/**
 * Returns the etcd keys of the first list that are missing from the second list, or that have a
 * different value or modification index there.
 */
export function keysWithOtherValueOrIndex(
  some: readonly EtcdKey[],
  all: readonly EtcdKey[],
): EtcdKey[] {
  const known = new Set(all.map(lineOf));
  return some.filter((key) => !known.has(lineOf(key)));
}

/**
 * Returns the etcd keys of the first list that are missing from the second list, or that have a
 * different value there. Modification indexes are ignored.
 */
export function keysWithOtherValue(some: readonly EtcdKey[], all: readonly EtcdKey[]): EtcdKey[] {
  const known = new Map(all.map((key) => [nameOf(key), key.value]));
  return some.filter((key) => known.get(nameOf(key)) !== key.value);
}

/**
 * Verifies a backup copy of an etcd cluster's keys and returns the problem, or undefined if the
 * copy is correct. The cluster's keys were listed before and after the copy was taken. The copy
 * must contain every key that is identical in both listings, and no key that is absent from both.
 */
export function copyProblem(
  copy: readonly EtcdKey[],
  before: readonly EtcdKey[],
  after: readonly EtcdKey[],
): string | undefined {
  const changed = new Set(keysWithOtherValueOrIndex(before, after));
  const unchanged = before.filter((key) => !changed.has(key));
  const [missing] = keysWithOtherValueOrIndex(unchanged, copy);
  if (missing) return `it lacks the key ${readableKey(missing)}, or has a different value for it`;
  const names = new Set([...before, ...after].map(nameOf));
  const extra = copy.find((key) => !names.has(nameOf(key)));
  return extra && `it has the key ${readableKey(extra)}, which the cluster does not have`;
}
