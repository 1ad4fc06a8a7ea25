import {
  authorityOf,
  awaitPage,
  PAGE_TIMEOUT_SEC,
  type Page,
} from "../../../../components/reachability/index.ts";
import type { CheckOf } from "../../../../stacks/checks/kinds.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import type { HostSessions } from "../../../hosts/session.ts";
import { fetchPage } from "../fetchPages.ts";
import { addressOf } from "../from.ts";
import { checkKind } from "../kind.ts";
import { publishedPortOf } from "../publishedPort.ts";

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
    const expected = { url, status: check.status ?? 200, pattern: check.expect };
    const mayBeStarting = (page: Page | undefined): boolean =>
      Boolean(check.isPublished) && (!page || NO_BACK_END.includes(page.status));
    return awaitPage(expected, () => fetchPage(sessions, request, signal), mayBeStarting, signal);
  },
});

async function serverOf(
  { to, port, isPublished }: CheckOf<"http">,
  sessions: HostSessions,
): Promise<string> {
  if (!isPublished || !("container" in to)) return `${await addressOf(sessions, to)}:${port}`;
  const outside = await publishedPortOf(sessions(to.on), to.container, port);
  if (!outside) throw new ProbeError(`${port}/tcp is not published`);
  return authorityOf(outside.address, outside.hostPort);
}
