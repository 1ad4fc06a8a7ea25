import * as z from "zod";
import type { Durations } from "./durations.ts";
import { phasesOf } from "./phases.ts";
import { equalShares } from "./shares.ts";
import { type Suite, suitesOf } from "./suites.ts";

const MOST_SHARDS = 99;
const UNMEASURED_SEC = 60;

/** One part of a run that is divided among `count` machines. The first `number` is 1. */
export const Shard = z
  .object({ number: z.int().min(1), count: z.int().max(MOST_SHARDS) })
  .refine(({ number, count }) => number <= count);
export type Shard = z.infer<typeof Shard>;

export function parseShard(text: string): Shard {
  const [, number, count] = /^(\d+)\/(\d+)$/.exec(text) ?? [];
  const { data } = Shard.safeParse({ number: Number(number), count: Number(count) });
  if (!data)
    throw new Error(`--shard: expected a part such as 1/2, of at most ${MOST_SHARDS}, got ${text}`);
  return data;
}

/**
 * Returns the test files and tool stages of a shard. Files that share an environment stay together.
 * All shards must use the same `durations`, or some files would run twice and others never.
 */
export function inShard(
  names: readonly string[],
  { number, count }: Shard,
  durations: Durations,
): string[] {
  const secondsOfFile = (file: string) => durations(file) ?? UNMEASURED_SEC;
  const secondsOf = ({ files }: Suite) =>
    files.reduce((total, file) => total + secondsOfFile(file), 0);
  return phasesOf(names.toSorted()).flatMap((phase) => {
    const shares = equalShares(suitesOf(phase.names, secondsOfFile), count, secondsOf);
    return shares[number - 1]?.flatMap(({ files }) => files) ?? [];
  });
}
