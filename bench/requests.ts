import { setTimeout } from "node:timers/promises";

const REQUESTS_PER_SEC = 20;
const TIMEOUT_MS = 5_000;

type Method = "GET" | "POST";

export interface RequestCounts {
  readonly sent: number;
  readonly failed: number;
  readonly slowestSec: number;
}

async function visit(
  url: string,
  method: Method,
): Promise<{ isAnswered: boolean; seconds: number }> {
  const began = performance.now();
  const options = {
    method,
    headers: { connection: "close" },
    signal: AbortSignal.timeout(TIMEOUT_MS),
  };
  const isAnswered = await fetch(url, options)
    .then((response) => response.text().then(() => response.ok))
    .catch(() => false);
  return { isAnswered, seconds: (performance.now() - began) / 1000 };
}

/**
 * Requests a page at a steady rate, whether or not the earlier requests have been answered, and
 * retries nothing. Returns a function that ends the requests after two more seconds.
 */
export function startRequests(url: string, method: Method = "GET"): () => Promise<RequestCounts> {
  const visits: ReturnType<typeof visit>[] = [];
  const timer = setInterval(() => visits.push(visit(url, method)), 1000 / REQUESTS_PER_SEC).unref();
  return async () => {
    await setTimeout(2_000);
    clearInterval(timer);
    const all = await Promise.all(visits);
    return {
      sent: all.length,
      failed: all.filter(({ isAnswered }) => !isAnswered).length,
      slowestSec: Math.max(...all.map(({ seconds }) => seconds)),
    };
  };
}
