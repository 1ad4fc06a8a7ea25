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

/** The kernel's decision, or its words for why it would drop the packet. */
export type RouteLookup = Route | { readonly error: string };

interface Batch {
  readonly queries: string[];
  readonly answers: Promise<RouteLookup[]>;
}

const waiting = new WeakMap<Netns, Batch>();
/** Errors come last, so that none lands in the middle of a route. */
const SCRIPT =
  'exec 3>&1; errors=$(printf "route get %s\\n" "$@" | ip -j -force -batch - 2>&1 >&3); echo "$errors"';

/** `ip route get QUERY`. Concurrent lookups share one process, because a picture needs hundreds. */
export async function lookUpRoute(netns: Netns, query: string): Promise<RouteLookup> {
  let batch = waiting.get(netns);
  if (!batch) {
    const queries: string[] = [];
    const answers = setImmediate().then(async () => {
      waiting.delete(netns);
      return readLookups(
        (await netns.host.session.runOrUndefined([
          ...netns.enter,
          "sh",
          "-c",
          SCRIPT,
          "sh",
          ...queries,
        ])) ?? "",
      );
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

/** ip prints routes in the order of the queries, and errors with their query's number. */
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
