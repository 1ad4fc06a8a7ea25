import {
  curlCommand,
  fetchLocally,
  type Page,
  pageIn,
} from "../../../components/reachability/index.ts";
import type { Source } from "../../../stacks/checks/fields.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { HostSessions } from "../../hosts/session.ts";
import { commandOutcomeFrom } from "./from.ts";

export interface PageRequests {
  readonly from: Source;
  readonly url: string;
  /**
   * The number of HTTP requests to send in parallel.
   * @default 1
   */
  readonly count?: number;
  readonly timeoutSec: number;
}

/**
 * Sends HTTP GET requests and returns the concatenated bodies of the successful responses. Returns
 * undefined if no request succeeds.
 */
export async function fetchPages(
  sessions: HostSessions,
  { from, url, count = 1, timeoutSec }: PageRequests,
  signal: AbortSignal,
): Promise<string | undefined> {
  const urls = Array.from({ length: count }, () => url);
  if (from !== "host") {
    const parallel = ["--parallel", "--parallel-immediate", "--parallel-max", String(count)];
    return curl(sessions, from, ["--fail", ...(count > 1 ? parallel : []), ...urls], timeoutSec);
  }
  const pages = await Promise.all(urls.map((each) => fetchLocally(each, timeoutSec, signal)));
  const bodies = pages.flatMap((page) => (page?.status === 200 ? page.body : []));
  return bodies.length > 0 ? bodies.join("") : undefined;
}

/** Sends an HTTP GET request, and follows no redirect. Returns undefined if nothing responds. */
export async function fetchPage(
  sessions: HostSessions,
  { from, url, timeoutSec }: Omit<PageRequests, "count">,
  signal: AbortSignal,
): Promise<Page | undefined> {
  if (from === "host") return fetchLocally(url, timeoutSec, signal);
  return pageIn((await curl(sessions, from, ["--include", url], timeoutSec)) ?? "");
}

async function curl(
  sessions: HostSessions,
  from: Source,
  words: readonly string[],
  timeoutSec: number,
): Promise<string | undefined> {
  const { ok, text } = await commandOutcomeFrom(sessions, from, curlCommand(words, timeoutSec));
  if (!ok) throw new ProbeError(`no request was sent: ${text.split("\n")[0]}`);
  return text || undefined;
}
