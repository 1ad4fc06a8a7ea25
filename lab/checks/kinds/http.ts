import * as z from "zod";
import { CHECK_HEADER, fetchPage } from "../fetchPage.ts";
import { Source, Target } from "../fields.ts";
import { addressOf, PATIENCE_SEC, runFrom } from "../from.ts";
import { checkKind } from "../kind.ts";

const fields = {
  from: Source,
  to: Target,
  port: z.int(),
  /** Regular expression that the body of the 200 answer to `GET /` matches. */
  expect: z.string(),
};

export default checkKind("http", fields, {
  how: "a page is fetched by GET, and a line of it compared with what the lesson says",
  mayBe: "a stopped service, an unreachable back end, or missing NAT",
  async probe({ from, to, port, expect }, sessions, signal) {
    const url = `http://${await addressOf(sessions, to)}:${port}/`;
    const headers = Object.entries(CHECK_HEADER).flatMap(([name, value]) => ["-H", `${name}: ${value}`]);
    const fetched = ["curl", "--noproxy", "*", "-fsS", "-m", String(PATIENCE_SEC), ...headers, url];
    const body = from === "host" ? await fetchPage(url, signal) : await runFrom(sessions, from, fetched);
    if (body === undefined) return { passed: false, actual: `no page at ${url}` };
    const line = new RegExp(expect, "m").exec(body)?.[0];
    return { passed: line !== undefined, actual: line ?? `unexpected page at ${url}: ${body.trim().slice(0, 60)}` };
  },
});
