import assert from "node:assert/strict";
import {
  judgeForVisitors,
  type Requester,
} from "../../../../components/compose/prove/expect/visitors.ts";

const WANTED = { url: "http://192.0.2.1:80/", status: 200, pattern: "shop" };

/** Returns a requester that gets the statuses in turn, and then no response. */
const getting = (statuses: readonly number[], more: Partial<Requester> = {}): Requester => {
  const pages = statuses.map((status) => ({ status, body: "shop" }));
  return { name: "a", reachesOnlyHost: true, fetch: async () => pages.shift(), ...more };
};
const behindGateway = (status: number): Requester => getting([status], { reachesOnlyHost: false });
const otherPage = getting([], { fetch: async () => ({ status: 200, body: "blog" }) });
const unused = getting([], { fetch: () => assert.fail("the second requester was asked") });

describe("a page at the address for visitors", () => {
  const cases: Record<string, readonly [Requester[], string]> = {
    "the first requester gets the page": [[getting([200]), unused], "passed"],
    "only the second requester gets a response": [[getting([]), getting([200])], "passed"],
    "the page follows a server error": [[getting([500, 200]), unused], "passed"],
    "the first requester gets 404": [[getting([404]), unused], "failed"],
    "the first requester gets another text": [[otherPage, unused], "failed"],
    "silence is followed by 404": [[getting([]), getting([404])], "failed"],
    "a gateway's 404 is confirmed": [[behindGateway(404), getting([404])], "failed"],
    "nobody gets a response": [[getting([]), getting([])], "unknown"],
    "an allowlist refuses both requesters": [[getting([403]), getting([403])], "unknown"],
    "only a gateway answers 404": [[behindGateway(404), getting([200])], "unknown"],
  };
  for (const [title, [requesters, outcome]] of Object.entries(cases)) {
    it(`is ${outcome} if ${title}`, async () =>
      assert.equal((await judgeForVisitors(WANTED, requesters)).outcome, outcome));
  }
});
