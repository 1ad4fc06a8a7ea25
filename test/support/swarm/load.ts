import assert from "node:assert/strict";
import { performance } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { type ClientGroup, type GroupReport, startLoad } from "./loadClient.ts";

/**
 * The hit counter as a Swarm service: one URL per host that publishes the service, and a function
 * that reads the stored count.
 */
export interface CounterService {
  readonly urls: readonly string[];
  readonly hits: () => Promise<number>;
}

/**
 * The results of one load test, in which clients requested the hit counter during a disturbance.
 */
export interface Round {
  readonly groups: readonly GroupReport[];
  /** How much the stored hit count increased during the load test. */
  readonly counted: number;
  /** The hit count shown in each response with status 200. */
  readonly seen: readonly number[];
  /** The time from the start of the disturbance until the service had fully recovered. */
  readonly wholeMs: number;
}

/** How long the load runs undisturbed before and after the disturbance. */
const CALM_MS = 1_000;

/**
 * Returns groups with 200 clients in total: two groups that imitate load balancers in front of all
 * hosts, and one group per host that uses only that host.
 */
const groupsOf = (urls: readonly string[]): ClientGroup[] => [
  {
    name: "load balancer as nginx is by default",
    clients: 70,
    urls,
    keepAlive: false,
    avoidMs: 10_000,
    connectMs: 60_000,
  },
  {
    name: "load balancer that tries every host",
    clients: 70,
    urls,
    keepAlive: true,
    connectMs: 5_000,
  },
  ...urls.map((url, index) => ({
    name: `clients of host ${index + 1} only`,
    clients: Math.floor(60 / urls.length),
    urls: [url],
    keepAlive: true,
    connectMs: 5_000,
  })),
];

/**
 * Runs `disturb` while 200 clients send requests to the hit counter. `disturb` must resolve once
 * the service has fully recovered.
 */
export async function underLoad(
  { urls, hits }: CounterService,
  disturb: () => Promise<unknown>,
): Promise<Round> {
  const before = await hits();
  const load = startLoad(groupsOf(urls));
  let wholeMs = 0;
  let groups: GroupReport[];
  try {
    await sleep(CALM_MS);
    const began = performance.now();
    await disturb();
    wholeMs = performance.now() - began;
    await sleep(CALM_MS);
  } finally {
    groups = await load.stop();
  }
  const seen = groups.flatMap(({ answers }) =>
    answers.map((text) => Number(/seen (\d+) times/.exec(text)?.[1])),
  );
  return { groups, counted: (await hits()) - before, seen, wholeMs };
}

/** Asserts that the hit counter counted every successful request exactly once. */
export function assertCounted({ groups, counted, seen }: Round): void {
  const attempts = groups
    .flatMap((each) => Object.values(each.attempts))
    .reduce((sum, each) => sum + each, 0);
  for (const { group, answers } of groups)
    assert.ok(answers.length > 0, `${group.name}: no answer`);
  assert.ok(seen.every(Number.isInteger), "an answer with status 200 shows no number");
  assert.equal(new Set(seen).size, seen.length, "two answers show the same number");
  assert.ok(counted >= seen.length, `${seen.length} answers, and ${counted} hits are counted`);
  // A failed request may still have been counted, if only the response was lost.
  assert.ok(
    counted <= seen.length + attempts,
    `${counted} hits for ${seen.length} answers and ${attempts} failures`,
  );
}
