import { isIPv6 } from "node:net";
import { setTimeout } from "node:timers/promises";
import type { CheckOf } from "../../../../stacks/checks/kinds.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import type { HostSessions } from "../../../hosts/session.ts";
import { fetchPage, PAGE_TIMEOUT_SEC, type Page } from "../fetchPages.ts";
import { addressOf, type ProbeResult } from "../from.ts";
import { checkKind } from "../kind.ts";
import { publishedPortOf, STARTING_MS } from "../publishedPort.ts";

/** The statuses of a proxy whose back end does not answer. */
const NO_BACK_END = [502, 503, 504];

export default checkKind("http", {
  how: "the page is fetched with HTTP GET, and must have the expected status and text",
  mayBe:
    "a stopped service, an unreachable back end, missing NAT, " +
    "or a proxy that keeps a back end's old address until the proxy restarts",
  async probe(check, sessions, signal, slowness) {
    const url = `http://${await serverOf(check, sessions)}${check.path ?? "/"}`;
    const request = { from: check.from, url, timeoutSec: PAGE_TIMEOUT_SEC * slowness };
    const end = Date.now() + STARTING_MS;
    for (;;) {
      const page = await fetchPage(sessions, request, signal);
      const result = judge(check, url, page);
      const mayBeStarting = check.isPublished && (!page || NO_BACK_END.includes(page.status));
      if (result.passed || !mayBeStarting || Date.now() > end) return result;
      await setTimeout(500, undefined, { signal });
    }
  },
});

async function serverOf(
  { to, port, isPublished }: CheckOf<"http">,
  sessions: HostSessions,
): Promise<string> {
  if (!isPublished || !("container" in to)) return `${await addressOf(sessions, to)}:${port}`;
  const outside = await publishedPortOf(sessions(to.on), to.container, port);
  if (!outside) throw new ProbeError(`${port}/tcp is not published`);
  const { address, hostPort } = outside;
  return isIPv6(address) ? `[${address}]:${hostPort}` : `${address}:${hostPort}`;
}

function judge(
  { status = 200, expect }: CheckOf<"http">,
  url: string,
  page: Page | undefined,
): ProbeResult {
  if (!page) return { passed: false, actual: `no page at ${url}` };
  const answer = `status ${page.status} at ${url}`;
  if (page.status !== status) return { passed: false, actual: answer };
  const line = new RegExp(expect, "m").exec(page.body)?.[0];
  if (line !== undefined) return { passed: true, actual: line || answer };
  return { passed: false, actual: `unexpected page at ${url}: ${page.body.trim().slice(0, 60)}` };
}
