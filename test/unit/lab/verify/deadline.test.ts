import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { ProbeError } from "../../../../lab/hosts/probeError.ts";
import { hostSessions } from "../../../../lab/hosts/sshSessions.ts";
import processKind from "../../../../lab/verify/checks/kinds/process.ts";
import { probe } from "../../../../lab/verify/checks/probe.ts";
import type { Check } from "../../../../stacks/checks/kinds.ts";
import { eventually } from "../../../support/assertions.ts";
import { fakeProgramsOnPath } from "../../fakes.ts";

const common = { id: "1.1-x", row: "1.1", lab: "bridge", title: "it does", from: "host" } as const;
const to = { address: "127.0.0.1" };
const PING: Check = { ...common, kind: "ping", to, expect: "silence" };

describe("a check whose probe hangs or fails", function () {
  this.timeout(20_000);
  const { folder, program } = fakeProgramsOnPath();
  let server: Server | undefined;
  after(() => {
    server?.close();
  });

  it("fails at its time limit, and kills a probe process that ignores SIGTERM", async () => {
    const file = join(folder, "pid");
    program("ping", `trap '' TERM; echo "$$" >'${file}'; while :; do sleep 1; done`);
    assert.deepEqual(await probe(PING, hostSessions(), 2), {
      passed: false,
      actual: "no answer in 2 s",
    });
    const pid = readFileSync(file, "utf8").trim();
    await eventually(() => assert.ok(!existsSync(`/proc/${pid}`)), 5_000);
  });

  it("fails if a server accepts a connection and does not respond", async () => {
    const sockets: { destroy: () => void }[] = [];
    server = createServer((socket) => sockets.push(socket)).listen(0, "127.0.0.1");
    await new Promise((resolve) => server?.once("listening", resolve));
    const { port } = server.address() as AddressInfo;
    const http: Check = { ...common, kind: "http", to, port, expect: "x" };
    assert.deepEqual(await probe(http, hostSessions(), 1), {
      passed: false,
      actual: "no answer in 1 s",
    });
    for (const socket of sockets) socket.destroy();
  });

  it("fails a check that expects silence if ping could not send a packet", async () => {
    program("ping", "echo 'ping: socket: Operation not permitted' >&2; exit 2");
    const finding = {
      passed: false,
      actual: "no ping was sent: ping: socket: Operation not permitted",
    };
    assert.deepEqual(await probe(PING, hostSessions()), finding);
  });

  it("throws instead of reporting that a program is not running if pidof fails", async () => {
    const check = { ...common, kind: "process" as const, on: "a", program: "etcd", expect: [] };
    const probed = (pidof: string) => {
      program("pidof", pidof);
      return processKind.probe(check, () => hostSessions()(undefined));
    };
    assert.equal((await probed(`echo ${process.pid}`)).passed, false);
    assert.equal((await probed("exit 1")).passed, false);
    await assert.rejects(probed("exit 127"), ProbeError);
  });

  it("passes a check that expects silence if ping finds no route", async () => {
    program("ping", "echo 'ping: connect: Network is unreachable' >&2; exit 2");
    assert.deepEqual(await probe(PING, hostSessions()), {
      passed: true,
      actual: "silence from 127.0.0.1",
    });
  });
});
