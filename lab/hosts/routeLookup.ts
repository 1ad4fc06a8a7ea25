import { setImmediate } from "node:timers/promises";
import * as z from "zod";
import type { Netns } from "./netns.ts";
import { ProbeError } from "./probeError.ts";
import { readJson } from "./readJson.ts";

export const Route = z.object({
  type: z.string().default("unicast"),
  dst: z.string(),
  dev: z.string().default(""),
  gateway: z.string().optional(),
  prefsrc: z.string().optional(),
  table: z.string().optional(),
});
export type Route = z.infer<typeof Route>;

/**
 * The result of `ip route get`: the route that the kernel chose, or the kernel's error message if
 * the packet cannot be routed.
 */
export type RouteLookup = Route | { readonly error: string };

interface Batch {
  readonly queries: string[];
  readonly answers: Promise<RouteLookup[]>;
}

const waiting = new WeakMap<Netns, Batch>();
/**
 * Shell script that runs a batch of `ip route get` queries. The script prints all errors last, so
 * that an error never appears in the middle of a route's JSON.
 */
const SCRIPT =
  'exec 3>&1; errors=$(printf "route get %s\\n" "$@" | ip -j -force -batch - 2>&1 >&3); echo "$errors"';

/**
 * Runs `ip route get QUERY` in a network namespace. Concurrent lookups are batched into one
 * process, because drawing a network diagram needs hundreds of lookups.
 */
export async function lookUpRoute(netns: Netns, query: string): Promise<RouteLookup> {
  let batch = waiting.get(netns);
  if (!batch) {
    const queries: string[] = [];
    const answers = setImmediate().then(async () => {
      waiting.delete(netns);
      const command = [...netns.enter, "sh", "-c", SCRIPT, "sh", ...queries];
      const printed = await netns.host.session.runOrUndefined(command);
      return readLookups(printed ?? "");
    });
    batch = { queries, answers };
    waiting.set(netns, batch);
  }
  const index = batch.queries.push(query) - 1;
  const answers = await batch.answers;
  const answer = answers[index];
  if (!answer || answers.length !== batch.queries.length)
    throw new ProbeError(`the routes of ${netns.name} could not be looked up`);
  return answer;
}

/**
 * Parses the output of a batch of `ip route get` queries into one result per query. `ip` prints the
 * routes in query order, and prints each error with the number of the failed query.
 */
export function readLookups(printed: string): RouteLookup[] {
  const routes = printed.split("\n").filter((line) => line.startsWith("[{"));
  const answers: RouteLookup[] = routes.flatMap((line) =>
    readJson(z.array(Route), line, "ip route get"),
  );
  for (const [, error = "", number] of printed.matchAll(
    /^RTNETLINK answers: (.*)\nCommand failed -:(\d+)$/gm,
  )) {
    answers.splice(Number(number) - 1, 0, { error });
  }
  return answers;
}
