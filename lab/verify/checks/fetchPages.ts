import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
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
  if (from !== "host") {
    const parallel = ["--parallel", "--parallel-immediate", "--parallel-max", String(count)];
    return curl(sessions, from, ["--fail", ...(count > 1 ? parallel : []), ...urls], timeoutSec);
  }
  const pages = await Promise.all(urls.map((each) => fetchLocally(each, timeoutSec, signal)));
  const bodies = pages.flatMap((page) => (page?.status === 200 ? page.body : []));
  return bodies.length > 0 ? bodies.join("") : undefined;
}

export interface Page {
  readonly status: number;
  readonly body: string;
}

/** Sends an HTTP GET request, and follows no redirect. Returns undefined if nothing responds. */
export async function fetchPage(
  sessions: HostSessions,
  { from, url, timeoutSec }: Omit<PageRequests, "count">,
  signal: AbortSignal,
): Promise<Page | undefined> {
  if (from === "host") return fetchLocally(url, timeoutSec, signal);
  const printed = (await curl(sessions, from, ["--include", url], timeoutSec)) ?? "";
  // Responses such as 103 Early Hints may precede the page's head.
  const [head, status] = /^HTTP\/\S+ ([2-5]\d\d).*?(?:\r?\n\r?\n|(?!.))/ms.exec(printed) ?? [];
  if (head === undefined) return undefined;
  return { status: Number(status), body: printed.slice(printed.indexOf(head) + head.length) };
}

/** The rest of a longer response is not read. */
const MOST_BYTES = 2 ** 20;

/**
 * Fetches a URL from the workstation. Each request opens a new connection, because the server may
 * close a keep-alive connection just as the client reuses that connection.
 */
async function fetchLocally(
  url: string,
  timeoutSec: number,
  signal: AbortSignal,
): Promise<Page | undefined> {
  const request = get(url, {
    agent: false,
    headers: CHECK_HEADER,
    signal: AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(timeoutSec * 1_000))]),
  });
  // An error after the response's head also ends the reading of the body.
  request.on("error", () => undefined);
  try {
    const [response] = (await once(request, "response")) as [IncomingMessage];
    let body = "";
    for await (const chunk of response.setEncoding("utf8")) {
      body += chunk;
      if (body.length >= MOST_BYTES) break;
    }
    return { status: response.statusCode ?? 0, body };
  } catch {
    return undefined;
  }
}

/**
 * Shell code that runs curl and fails only if curl cannot be run or rejects an option (exit code 2
 * in curl(1)). A failed request is ignored, so that the responses to the other requests are kept.
 */
const CURL = `exec 3>&1
  code=$({ { curl --noproxy '*' --globoff --silent "$@"; echo $? >&4; } | head -c ${MOST_BYTES} >&3; } 4>&1)
  case $code in 2 | 126 | 127) exit 1 ;; esac`;

async function curl(
  sessions: HostSessions,
  from: Source,
  words: readonly string[],
  timeoutSec: number,
): Promise<string | undefined> {
  const options = ["--max-time", String(timeoutSec)];
  for (const [name, value] of Object.entries(CHECK_HEADER)) {
    options.push("--header", `${name}: ${value}`);
  }
  const { ok, text } = await commandOutcomeFrom(sessions, from, [
    "sh",
    "-c",
    CURL,
    "sh",
    ...options,
    ...words,
  ]);
  if (!ok) throw new ProbeError(`no request was sent: ${text.split("\n")[0]}`);
  return text || undefined;
}
