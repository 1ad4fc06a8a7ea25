import type { Source } from "../../../stacks/checks/fields.ts";
import { PATIENCE_SEC } from "../../hosts/ping.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { HostSessions } from "../../hosts/session.ts";
import { sayFrom } from "./from.ts";

/** Timeout of a request to a page that has to ask its back end first. */
export const PAGE_SEC = 2 * PATIENCE_SEC;

/** Marks a probe, so that the hit counter (images/web) does not count it as a visit. */
const CHECK_HEADER = { "lab-check": "1" };

export interface PageRequests {
  readonly from: Source;
  readonly url: string;
  /**
   * How many requests are made at once.
   * @default 1
   */
  readonly count?: number;
  readonly timeoutSec: number;
}

/** The bodies of all successful responses, one after the other; undefined if there is none. */
export async function fetchPages(
  sessions: HostSessions,
  { from, url, count = 1, timeoutSec }: PageRequests,
  signal: AbortSignal,
): Promise<string | undefined> {
  const urls = Array.from({ length: count }, () => url);
  if (from !== "host") return withCurl(sessions, from, urls, timeoutSec);
  const bodies = await Promise.all(urls.map((each) => fetchHere(each, timeoutSec, signal)));
  return bodies.some((body) => body !== undefined) ? bodies.join("") : undefined;
}

/**
 * Opens a new connection for each request: the server may close a kept-alive connection just when
 * it is reused.
 */
const fetchHere = (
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
 * Fails only if curl is missing or rejects its options (curl(1), exit code 2), so that the
 * responses of other requests are kept.
 */
const CURL = `curl --noproxy '*' --fail --silent "$@" || case $? in 2 | 126 | 127) exit 1 ;; esac`;

async function withCurl(
  sessions: HostSessions,
  from: Source,
  urls: readonly string[],
  timeoutSec: number,
): Promise<string | undefined> {
  const options = [
    "--max-time",
    String(timeoutSec),
    ...Object.entries(CHECK_HEADER).flatMap(([name, value]) => ["--header", `${name}: ${value}`]),
    ...(urls.length > 1
      ? ["--parallel", "--parallel-immediate", "--parallel-max", String(urls.length)]
      : []),
  ];
  const { ok, text } = await sayFrom(sessions, from, ["sh", "-c", CURL, "sh", ...options, ...urls]);
  if (!ok) throw new ProbeError(`no request was sent: ${text.split("\n")[0]}`);
  return text || undefined;
}
