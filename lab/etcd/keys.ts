import { createHash } from "node:crypto";
import * as z from "zod";
import { counted } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { Count, lastingKeys, V2Response } from "../hosts/etcd/v2.ts";
import { parseJsonOrUndefined } from "../hosts/readJson.ts";
import type { ScriptOutput } from "../hosts/stream.ts";

/** A key of an etcd cluster. Keys that expire are never listed, because they change constantly. */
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

/** Keys in the order of {@link compareNames}. A cluster may have more keys than fit into memory. */
export type SortedKeys = AsyncIterable<EtcdKey>;

export const nameBytesOf = ({ api, key }: EtcdKey): Buffer =>
  Buffer.from(key, api === "v3" ? "base64" : "utf8");

/** Sorts the v2 keys before the v3 keys, and the keys of an API as etcd sorts v3 keys. */
export function compareNames(one: EtcdKey, other: EtcdKey): number {
  if (one.api !== other.api) return one.api < other.api ? -1 : 1;
  return one.key === other.key ? 0 : Buffer.compare(nameBytesOf(one), nameBytesOf(other));
}

/** Yields each name of two lists once, with the entry that each list has for that name. */
export async function* pairsOf(
  left: SortedKeys,
  right: SortedKeys,
): AsyncGenerator<readonly [EtcdKey | undefined, EtcdKey | undefined]> {
  const others = right[Symbol.asyncIterator]();
  try {
    let other = await others.next();
    for await (const one of left) {
      while (!other.done && compareNames(other.value, one) < 0) {
        yield [undefined, other.value];
        other = await others.next();
      }
      const isInBoth = !other.done && compareNames(other.value, one) === 0;
      yield [one, isInBoth ? other.value : undefined];
      if (isInBoth) other = await others.next();
    }
    for (; !other.done; other = await others.next()) yield [undefined, other.value];
  } finally {
    await others.return?.();
  }
}

export const isSameEntry = (one: EtcdKey | undefined, other: EtcdKey | undefined): boolean =>
  one?.value === other?.value && one?.index === other?.index;

export class UnlistedKeys extends LabError {}

/** Reads a listing of keys.sh after its first line. Throws if the listing is not whole. */
export async function* listedKeys(output: ScriptOutput, host: string): AsyncGenerator<EtcdKey> {
  for (let line = await output.line(); line !== "listed"; line = await output.line()) {
    const keys = keysInLine(line);
    if (!keys) throw new UnlistedKeys(`etcd on ${host} did not list its keys; try again`);
    for (const key of keys) yield key;
  }
}

const V3Key = z.object({
  key: z.string(),
  mod_revision: Count,
  value: z.string().optional(),
  sha256: z.string().optional(),
  lease: Count.default(0),
});

function keysInLine(line: string): EtcdKey[] | undefined {
  const json = parsedExactly(line.slice("v3 ".length));
  if (line.startsWith("v2 ")) {
    const node = V2Response.safeParse(json).data?.node;
    const keys = node && lastingKeys(node);
    return keys
      ?.map(({ key = "", modifiedIndex = 0, ...value }) => entry("v2", key, modifiedIndex, value))
      .sort(compareNames);
  }
  const found = V3Key.safeParse(json).data;
  if (!found) return undefined;
  return found.lease === 0 ? [entry("v3", found.key, found.mod_revision, found)] : [];
}

/** A host with python3 sends the hash of a value, and any other host sends the value. */
function entry(
  api: EtcdKey["api"],
  key: string,
  index: EtcdKey["index"],
  { sha256, value = "" }: { readonly sha256?: string; readonly value?: string },
): EtcdKey {
  return { api, key, index, value: sha256 ?? createHash("sha256").update(value).digest("hex") };
}

/**
 * Matches a JSON field whose number has so many digits that JavaScript may round it. Text inside a
 * JSON string never matches, because every quote in a string is preceded by a backslash.
 */
const LONG = /("(?<!\\"): ?)(-?\d{16,})/g;

const parsedExactly = (text: string): unknown =>
  parseJsonOrUndefined(text.replaceAll(LONG, '$1"$2"'));

export type KeyCounts = Record<EtcdKey["api"], number>;

export const formatKeyCounts = ({ v2, v3 }: KeyCounts): string =>
  `${counted(v2, "key")} of the v2 API and ${v3} of the v3 API`;

/** Formats a key's name for display. Names from the v3 API are decoded from base64 and quoted. */
export const readableKey = (key: EtcdKey): string =>
  key.api === "v2" ? key.key : JSON.stringify(nameBytesOf(key).toString());
