import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { readFacts } from "../../../components/internal/shell/facts.ts";
import { judgeProxies } from "../../../lab/operate/doctor/system.ts";
import { statusOf } from "../../../toolchain/network.ts";

const NAMES = ["http_proxy", "https_proxy", "all_proxy", "no_proxy"].flatMap((name) => [
  name,
  name.toUpperCase(),
]);

/**
 * Runs proxy.sh with the user's variables, and returns the proxy variables that the project's
 * commands would get.
 */
function settled(user: Readonly<Record<string, string>>): Record<string, string> {
  const script = "set -eu; . toolchain/commands/proxy.sh; env";
  const { stdout, stderr, status } = spawnSync("sh", ["-c", script], {
    env: { PATH: process.env.PATH, ...user },
    encoding: "utf8",
  });
  assert.equal(status, 0, stderr);
  const lines = stdout.split("\n").map((line) => line.split(/=(.*)/s, 2) as [string, string]);
  return Object.fromEntries(lines.filter(([name]) => /proxy$/i.test(name)));
}

describe("a proxy in the user's environment", () => {
  const PROXY = "http://10.1.2.3:3128";
  const OWN = "localhost,127.0.0.1,::1";

  it("is never used for localhost, whichever variable sets the proxy", () => {
    assert.deepEqual(settled({}), {});
    for (const name of ["https_proxy", "HTTPS_PROXY"]) {
      const { https_proxy, HTTPS_PROXY, no_proxy, NO_PROXY, no_grpc_proxy, http_proxy } = settled({
        [name]: PROXY,
      });
      assert.deepEqual([https_proxy, HTTPS_PROXY, http_proxy], [PROXY, PROXY, undefined], name);
      assert.deepEqual([no_proxy, NO_PROXY, no_grpc_proxy], [OWN, OWN, OWN], name);
    }
    for (const name of ["all_proxy", "ALL_PROXY"]) {
      const { http_proxy, HTTPS_PROXY, no_proxy } = settled({ [name]: PROXY });
      assert.deepEqual([http_proxy, HTTPS_PROXY, no_proxy], [PROXY, PROXY, OWN], name);
    }
    assert.equal(settled({ grpc_proxy: PROXY }).no_grpc_proxy, OWN);
  });
  it("keeps the user's no_proxy entries, and adds a remote DOCKER_HOST to them", () => {
    const user = { http_proxy: PROXY, no_proxy: "example.org,127.0.0.1", NO_PROXY: ".corp" };
    assert.equal(settled(user).NO_PROXY, "example.org,127.0.0.1,.corp,localhost,::1");
    assert.equal(settled({ http_proxy: PROXY, no_proxy: "*" }).no_proxy, "*");
    const engine = settled({ http_proxy: PROXY, DOCKER_HOST: "tcp://192.0.2.7:2375" });
    assert.equal(engine.no_proxy, `${OWN},192.0.2.7`);
    assert.equal(
      settled({ http_proxy: PROXY, DOCKER_HOST: "unix:///run/docker.sock" }).no_proxy,
      OWN,
    );
  });
  it("is used for the request that tests whether a download site is reachable", async () => {
    const asked: string[] = [];
    const proxy = createServer((request, response) => {
      asked.push(String(request.url));
      response.end();
    });
    proxy.on("connect", (request, socket) => {
      asked.push(String(request.url));
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      socket.once("data", () => socket.end("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"));
    });
    await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
    const before = new Map(NAMES.map((name) => [name, process.env[name]]));
    try {
      for (const name of NAMES) delete process.env[name];
      process.env.http_proxy = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
      assert.equal(await statusOf("http://downloads.invalid/"), 200);
      assert.match(asked.join(), /downloads\.invalid/);
      delete process.env.http_proxy;
      assert.equal(await statusOf("http://downloads.invalid/"), undefined);
    } finally {
      for (const [name, value] of before) if (value !== undefined) process.env[name] = value;
      proxy.close();
    }
  });
  it("is reported by lab doctor, with a warning if the proxy refuses connections", () => {
    const judged = (line: string) =>
      judgeProxies(readFacts(`proxy ${line}`)).map(({ level, what }) => `${level}: ${what}`);
    assert.match(
      judged(`own https_proxy ${PROXY} open`).join("\n"),
      RegExp(`^ok: https_proxy .*${PROXY}.*$`),
    );
    assert.match(
      judged(`engine HTTP_PROXY ${PROXY} shut`).join("\n"),
      RegExp(`^warning: .*HTTP_PROXY .*${PROXY}.*$`),
    );
    assert.deepEqual(judgeProxies(readFacts("")), []);
  });
});
