import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { isIPv6 } from "node:net";
import { poll } from "../internal/util/poll.ts";

// The HTTP check that `ComposeProject` and the checks of labs share. This file does not import
// Pulumi.

/** Timeout, in seconds, of an HTTP request to a web server that must query its back end first. */
export const PAGE_TIMEOUT_SEC = 6;

/**
 * How long to retry a published port. A service without a health check may still be starting after
 * `pulumi up` has finished.
 */
export const STARTING_MS = 10_000;

/** Marks an HTTP request as a check, so that images/web and the template count no visit. */
const CHECK_HEADER = { "lab-check": "1", "user-agent": "dockernet-check" };

const LOOPBACKS: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "::1" };

/** Returns where a host reaches a port that is published on the address `bound`. */
export const addressOnHost = (bound: string): string => LOOPBACKS[bound] ?? bound;

export const authorityOf = (address: string, port: string): string =>
  isIPv6(address) ? `[${address}]:${port}` : `${address}:${port}`;

export interface Page {
  readonly status: number;
  readonly body: string;
}

/** The rest of a longer response is not read. */
const MOST_BYTES = 2 ** 20;

/**
 * Fetches a URL from the workstation. Each request opens a new connection, because the server may
 * close a keep-alive connection just as the client reuses that connection.
 */
export async function fetchLocally(
  url: string,
  timeoutSec: number,
  signal: AbortSignal = new AbortController().signal,
  headers: Readonly<Record<string, string>> = {},
): Promise<Page | undefined> {
  const request = get(url, {
    agent: false,
    headers: { ...CHECK_HEADER, ...headers },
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
  code=$({ { curl -q --noproxy '*' --globoff --silent "$@"; echo $? >&4; } | head -c ${MOST_BYTES} >&3; } 4>&1)
  case $code in 2 | 126 | 127) exit 1 ;; esac`;

export function curlCommand(words: readonly string[], timeoutSec: number): string[] {
  const options = ["--max-time", String(timeoutSec)];
  for (const [name, value] of Object.entries(CHECK_HEADER)) {
    options.push("--header", `${name}: ${value}`);
  }
  return ["sh", "-c", CURL, "sh", ...options, ...words];
}

/** Parses the output of `curl --include`. Returns undefined if nothing has responded. */
export function pageIn(printed: string): Page | undefined {
  // Responses such as 103 Early Hints may precede the page's head.
  const [head, status] = /^HTTP\/\S+ ([2-5]\d\d).*?(?:\r?\n\r?\n|(?!.))/ms.exec(printed) ?? [];
  if (head === undefined) return undefined;
  return { status: Number(status), body: printed.slice(printed.indexOf(head) + head.length) };
}

/** Returns the regular expression that matches exactly this text. */
export const patternOf = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&");

export interface WantedPage {
  readonly url: string;
  readonly status: number;
  /** A regular expression for a part of the body. */
  readonly pattern: string;
}

export interface PageVerdict {
  readonly passed: boolean;
  readonly actual: string;
}

/** Fetches a page until the page is as wanted, or until the server can no longer be starting. */
export async function awaitPage(
  wanted: WantedPage,
  fetch: () => Promise<Page | undefined>,
  mayBeStarting: (page: Page | undefined) => boolean,
  signal?: AbortSignal,
): Promise<PageVerdict> {
  const until = (page: Page | undefined) => judge(wanted, page).passed || !mayBeStarting(page);
  const page = await poll(fetch, { until, end: Date.now() + STARTING_MS, pauseMs: 500, signal });
  return judge(wanted, page);
}

function judge({ url, status, pattern }: WantedPage, page: Page | undefined): PageVerdict {
  if (!page) return { passed: false, actual: `no page at ${url}` };
  const answer = `status ${page.status} at ${url}`;
  if (page.status !== status) return { passed: false, actual: answer };
  const line = new RegExp(pattern, "m").exec(page.body)?.[0];
  if (line !== undefined) return { passed: true, actual: line || answer };
  return { passed: false, actual: `unexpected page at ${url}: ${page.body.trim().slice(0, 60)}` };
}
