import { awaitPage, type Page, type WantedPage } from "../../../reachability/pages.ts";

// A host's loopback address says nothing about the address that visitors use: a NAT rule, such as
// that of k3s, may send the port of that address to another server.

/** A machine that requests a page at the address for visitors. */
export interface Requester {
  readonly name: string;
  /** False if another machine than the service's host may respond to this requester. */
  readonly reachesOnlyHost: boolean;
  readonly fetch: () => Promise<Page | undefined>;
}

export interface VisitorsVerdict {
  /** `unknown` if no response shows what visitors get. */
  readonly outcome: "passed" | "failed" | "unknown";
  /** What each requester got. */
  readonly results: readonly string[];
}

/** An allowlist, or a proxy on the requester's way, returns these statuses for a healthy site. */
const OF_THE_REQUESTER: readonly number[] = [401, 403, 407, 502, 503, 504];

/** Lets the requesters try in turn, until a response decides. The server must be up already. */
export async function judgeForVisitors(
  wanted: WantedPage,
  requesters: readonly Requester[],
): Promise<VisitorsVerdict> {
  const results: string[] = [];
  let hasWrongPage = false;
  for (const { name, reachesOnlyHost, fetch } of requesters) {
    let page: Page | undefined;
    const fetchAndKeep = async () => {
      page = await fetch();
      return page;
    };
    const { passed, actual } = await awaitPage(wanted, fetchAndKeep, isServerError);
    if (passed) return { outcome: hasWrongPage ? "unknown" : "passed", results };
    results.push(`${name} got ${actual}`);
    if (!page) continue;
    if (reachesOnlyHost && !OF_THE_REQUESTER.includes(page.status))
      return { outcome: "failed", results };
    hasWrongPage = true;
  }
  return { outcome: "unknown", results };
}

/**
 * Pulumi removes dropped replicas only after the checks. Such a replica of a broken release still
 * gets some requests, and must not fail the revert. So every server error is worth another request.
 */
export const isServerError = (page: Page | undefined): boolean =>
  page !== undefined && page.status >= 500;
