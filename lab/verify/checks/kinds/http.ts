import { fetchPages, PAGE_TIMEOUT_SEC } from "../fetchPages.ts";
import { addressOf } from "../from.ts";
import { checkKind } from "../kind.ts";

export default checkKind("http", {
  how: "the page is fetched with HTTP GET, and must contain the expected line",
  mayBe: "a stopped service, an unreachable back end, or missing NAT",
  async probe({ from, to, port, expect }, sessions, signal, slowness) {
    const url = `http://${await addressOf(sessions, to)}:${port}/`;
    const body = await fetchPages(
      sessions,
      { from, url, timeoutSec: PAGE_TIMEOUT_SEC * slowness },
      signal,
    );
    if (body === undefined) return { passed: false, actual: `no page at ${url}` };
    const line = new RegExp(expect, "m").exec(body)?.[0];
    return {
      passed: line !== undefined,
      actual: line ?? `unexpected page at ${url}: ${body.trim().slice(0, 60)}`,
    };
  },
});
