import type { Source } from "../../../stacks/checks/fields.ts";
import { PATIENCE_SEC } from "../../hosts/ping.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { HostSessions } from "../../hosts/session.ts";
import { commandOutcomeFrom } from "./from.ts";

/** Timeout, in seconds, of an HTTP request to a web server that must query its back end first. */
export const PAGE_TIMEOUT_SEC = 2 * PATIENCE_SEC;

/**
 * Marks an HTTP request as a check, so that the hit counter (images/web) does not count a visit.
 */
const CHECK_HEADER = { "lab-check": "1" };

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
  if (from !== "host") return fetchWithCurl(sessions, from, urls, timeoutSec);
  const bodies = await Promise.all(urls.map((each) => fetchLocally(each, timeoutSec, signal)));
  return bodies.some((body) => body !== undefined) ? bodies.join("") : undefined;
}

/**
 * Fetches a URL from the workstation. Each request opens a new connection, because the server may
 * close a keep-alive connection just as the client reuses that connection.
 */
const fetchLocally = (
  url: string,
  timeoutSec: number,
  signal: AbortSignal,
): Promise<string | undefined> =>
  fetch(url, {
    headers: { ...CHECK_HEADER, connection: "close" },
    signal: AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(timeoutSec * 1_000))]),
  })
    .then((response) => (response.ok ? response.text() : undefined))
    .catch(() => undefined);

/**
 * Shell code that runs curl and fails only if curl cannot be run or rejects an option (exit code 2
 * in curl(1)). A failed request is ignored, so that the responses to the other requests are kept.
 */
const CURL = `curl --noproxy '*' --fail --silent "$@" || case $? in 2 | 126 | 127) exit 1 ;; esac`;

async function fetchWithCurl(
  sessions: HostSessions,
  from: Source,
  urls: readonly string[],
  timeoutSec: number,
): Promise<string | undefined> {
  const options = ["--max-time", String(timeoutSec)];
  for (const [name, value] of Object.entries(CHECK_HEADER)) {
    options.push("--header", `${name}: ${value}`);
  }
  if (urls.length > 1) {
    options.push("--parallel", "--parallel-immediate", "--parallel-max", String(urls.length));
  }
  const { ok, text } = await commandOutcomeFrom(sessions, from, [
    "sh",
    "-c",
    CURL,
    "sh",
    ...options,
    ...urls,
  ]);
  if (!ok) throw new ProbeError(`no request was sent: ${text.split("\n")[0]}`);
  return text || undefined;
}
