import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { hostSessions } from "../../../../lab/hosts/sshSessions.ts";
import { probe as probeOn } from "../../../../lab/verify/checks/probe.ts";
import type { Check } from "../../../../stacks/checks/kinds.ts";
import type { LabCheck } from "../../../../stacks/checks/schema.ts";

const probe = (check: Check) => probeOn(check, hostSessions());
const HERE = { address: "127.0.0.1" };
const ids = { id: "8.4-x", title: "it does" };
const common = { ...ids, row: "8.4", lab: "counter" };

describe("the probes of lab verify, with this machine's ip, ping and docker", () => {
  const server = createServer((request, response) => {
    response.writeEarlyHints({ link: "</a>; rel=preload" });
    if (request.url === "/moved?[a]") return response.writeHead(302, { location: "/" }).end();
    if (request.url === "/endless") return response.write("x".repeat(2 ** 21));
    return response.end(`first\n<h1>Welcome to ${request.headers.host}!</h1>`);
  });
  before(() => once(server.listen(0, HERE.address), "listening"));
  after(() => server.close());

  it("http, tcp, ping, interface: report the actual value and whether it is expected", async () => {
    const { port } = server.address() as AddressInfo;
    const http = {
      kind: "http",
      from: "host",
      to: HERE,
      port,
      expect: "Welcome to [\\d.:]+!",
    } as const;
    const tcp = { kind: "tcp", from: "host", to: HERE, port, expect: "open" } as const;
    const ping = { kind: "ping", from: "host", to: HERE, expect: "reply" } as const;
    const lo = { kind: "interface", at: "host", interface: "lo" } as const;
    const up = (address: string) => ({ ...lo, expect: { state: "up", address } }) as const;
    const absent = (name: string) =>
      ({ ...lo, interface: name, expect: { state: "absent" } }) as const;
    const cases: readonly (readonly [check: LabCheck, passed: boolean, actual: string])[] = [
      [{ ...ids, ...http }, true, `Welcome to 127.0.0.1:${port}!`],
      [{ ...ids, ...http, expect: "It works" }, false, "unexpected page"],
      [{ ...ids, ...http, port: 1 }, false, "no page at http://127.0.0.1:1/"],
      [{ ...ids, ...tcp }, true, "open"],
      [{ ...ids, ...tcp, expect: "closed" }, false, "open"],
      [{ ...ids, ...tcp, port: 1 }, false, "refused"],
      [{ ...ids, ...tcp, port: 1, expect: "closed" }, true, "refused"],
      [{ ...ids, ...ping }, true, "reply from 127.0.0.1"],
      [{ ...ids, ...ping, expect: "silence" }, false, "reply"],
      [{ ...ids, ...up("127.0.0.1/8") }, true, "lo up 127.0.0.1/8"],
      [{ ...ids, ...up("127.0.0.1/16") }, false, "lo up 127.0.0.1/8"],
      [{ ...ids, ...absent("no-such-one") }, true, "absent"],
      [{ ...ids, ...absent("lo") }, false, "up"],
    ];
    for (const [check, passed, actual] of cases) {
      const found = await probe({ ...common, ...check });
      assert.equal(found.passed, passed, JSON.stringify(check));
      assert.ok(found.actual.includes(actual), found.actual);
    }
  });

  it("http: compares the status and only the body, with Node.js and with a host's curl", async () => {
    const { port } = server.address() as AddressInfo;
    const here = hostSessions()(undefined);
    const CASES = [
      [{ expect: "^first$" }, true],
      [{ expect: "HTTP" }, false],
      [{ path: "/moved?[a]" }, false],
      [{ path: "/moved?[a]", status: 302 }, true],
      [{ path: "/endless", expect: "x" }, true],
      [{ port: 1 }, false],
    ] as const;
    for (const from of ["host", { host: "node1" }] as const) {
      for (const [fields, passed] of CASES) {
        const check: Check = {
          ...common,
          kind: "http",
          from,
          to: HERE,
          port,
          expect: "",
          ...fields,
        };
        assert.equal((await probeOn(check, () => here)).passed, passed, JSON.stringify(check));
      }
    }
  });

  it("fail a check whose container or namespace does not exist, and say so", async () => {
    const at = { namespace: "dockernet-no-such-namespace" };
    const checks: readonly LabCheck[] = [
      { ...ids, kind: "interface", at, interface: "eth0", expect: { state: "absent" } },
      { ...ids, kind: "ping", from: at, to: HERE, expect: "silence" },
      { ...ids, kind: "published", container: "dockernet-no-such-container", expect: [] },
    ];
    for (const check of checks) {
      const { passed, actual } = await probe({ ...common, ...check });
      assert.equal(passed, false);
      assert.match(actual, /^there is no (container|network namespace) dockernet-no-such-/);
    }
  });
});
