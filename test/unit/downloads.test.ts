import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { cliArchive, findArchive, providerArchive, withArchive } from "../../toolchain/downloads.ts";
import { naming } from "../support/assertions.ts";

describe("the downloads of the set-up", () => {
  const archive = providerArchive("docker", "5.2.0");
  const tunnels: string[] = [];
  const server = createServer(({ url = "", headers }, response) => {
    if (url.startsWith("/cut/"))
      response.writeHead(200, { "Content-Length": 9 }).write("half", () => response.destroy());
    else if (url !== `/pulumi/${archive.path}`) response.writeHead(404).end();
    else response.writeHead(headers.authorization === `Basic ${btoa("me:p@ss")}` ? 200 : 401).end("content");
  }).on("connect", ({ url }, socket) => {
    tunnels.push(String(url));
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  const user = { ...process.env };
  let address: string;

  before(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  const forget = () => {
    for (const name of Object.keys(process.env)) if (/_proxy$|_MIRROR$/i.test(name)) delete process.env[name];
  };
  beforeEach(forget);
  after(() => {
    forget();
    Object.assign(process.env, user);
    server.close();
  });

  it("ask GitHub and Pulumi's site through the proxy, and find nothing if it refuses both", async () => {
    process.env.https_proxy = `http://${address}`;
    for (const each of [archive, cliArchive("3.259.0")]) assert.equal(await findArchive(each), undefined);
    assert.deepEqual([...new Set(tunnels)].sort(), ["get.pulumi.com:443", "github.com:443"]);
  });

  it("come from a mirror with a login, and are removed after their use", async () => {
    process.env.DOCKERNET_PULUMI_MIRROR = `http://me:p%40ss@${address}/pulumi/`;
    const seen: string[] = [];
    await withArchive((await findArchive(archive)) ?? assert.fail(), async (file) => {
      seen.push(file, readFileSync(file, "utf8"));
    });
    assert.deepEqual([existsSync(seen[0] ?? "."), seen[1]], [false, "content"]);
  });

  it("fail with a mirror that is no URL, lacks the file or refuses, where a build from source would hide that", async () => {
    for (const [mirror, said] of [
      ["mirror.example", "mirror.example"],
      [`http://${address}`, "404"],
      [`http://${address}/pulumi`, "401"],
    ] as const) {
      process.env.DOCKERNET_PULUMI_MIRROR = mirror;
      await assert.rejects(findArchive(archive), naming(said));
    }
  });

  it("use no file that broke off", async () => {
    const url = `http://${address}/cut/file`;
    await assert.rejects(
      withArchive(url, async () => assert.fail("used")),
      naming(url),
    );
  });
});
