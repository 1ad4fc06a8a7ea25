import type { Facts } from "../../components/internal/index.ts";
import { type EtcdKey, isSameEntry, pairsOf, readableKey, type SortedKeys } from "./keys.ts";

/** The number of a cluster's latest change, for each API that the cluster serves. */
export type Indexes = Partial<Record<EtcdKey["api"], bigint>>;

/** Reads the values of the facts that `print_indexes` in backup.sh prints. */
export function indexesIn(facts: Facts, when: "before" | "after"): Indexes {
  const matches = facts.all(when).map((line) => /^(v[23]) (\d+)$/.exec(line) ?? []);
  return Object.fromEntries(matches.map(([, api, index = 0]) => [api, BigInt(index)]));
}

/**
 * Returns what is wrong with a copy, or undefined. `live` are the cluster's keys after the copy was
 * taken. The copy must have each key that has not changed since `before`. Unless the cluster has
 * changed until `readAfter` is called, the copy must also have no other key.
 */
export async function copyProblem(
  copy: SortedKeys,
  live: SortedKeys,
  before: Indexes,
  readAfter: () => Promise<Indexes>,
): Promise<string | undefined> {
  const extra = new Map<EtcdKey["api"], EtcdKey>();
  for await (const [copied, current] of pairsOf(copy, live)) {
    if (copied && !current) extra.set(copied.api, copied);
    if (!current || isSameEntry(copied, current)) continue;
    const latest = before[current.api];
    if (latest === undefined || BigInt(current.index) <= latest)
      return `it lacks the key ${readableKey(current)}, or has a different value for it`;
  }
  const after = await readAfter();
  const stray = [...extra.values()].find(({ api }) => after[api] === before[api]);
  return stray && `it has the key ${readableKey(stray)}, which the cluster does not have`;
}
