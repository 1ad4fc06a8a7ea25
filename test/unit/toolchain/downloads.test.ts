import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { createHash } from "node:crypto";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { basename } from "node:path";
import { mock } from "node:test";
import {
  cliArchive,
  findArchive,
  providerArchive,
  withArchive,
} from "../../../toolchain/downloads.ts";
import { messageOf, naming } from "../../support/assertions.ts";

describe("the set-up's downloads of Pulumi archives", () => {
  const archive = providerArchive("docker", "5.2.0");
  const name = basename(archive.path);
  const LIST = "pulumi-docker_5.2.0_checksums.txt";
  const LOGIN = `Basic ${btoa("me:hunter2@")}`;
  const sum = (algorithm: string, text = "content") =>
    createHash(algorithm).update(text).digest("hex");

  type Answer = (response: ServerResponse) => void;
  const body =
    (text: string): Answer =>
    (response) =>
      response.end(text);
  const status =
    (code: number): Answer =>
    (response) =>
      response.writeHead(code).end();
  const cut: Answer = (response) =>
    response.writeHead(200, { "Content-Length": 9 }).write("half", () => response.destroy());

  let answers: Record<string, Answer>;
  const tunnels = new Map<string | undefined, string | undefined>();
  const server = createServer(({ url = "", headers }, response) => {
    const answer = answers[url.replace("/pulumi/releases/plugins/", "")];
    if (!answer) response.writeHead(404).end();
    else if (headers.authorization !== LOGIN) response.writeHead(401).end();
    else answer(response);
  }).on("connect", ({ url, headers }, socket) => {
    tunnels.set(url, headers["proxy-authorization"]);
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  const user = { ...process.env };
  let address: string;

  before(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  const forget = () => {
    for (const name of Object.keys(process.env))
      if (/_proxy$|_MIRROR$/i.test(name)) delete process.env[name];
  };
  beforeEach(() => {
    forget();
    process.env.DOCKERNET_PULUMI_MIRROR = `http://me:hunter2%40@${address}/pulumi/`;
    answers = { [name]: body("content") };
  });
  after(() => {
    forget();
    Object.assign(process.env, user);
    server.close();
  });

  /**
   * Downloads the archive, passes the file to `use`, and returns what the set-up printed. Also
   * asserts that the output does not contain the password.
   */
  async function download(use: (file: string) => void): Promise<string> {
    const lines: string[] = [];
    const log = mock.method(console, "log", (line: string) => lines.push(line));
    try {
      await withArchive((await findArchive(archive)) ?? assert.fail(), async (file) => use(file));
    } finally {
      log.mock.restore();
    }
    assert.doesNotMatch(lines.join(), /hunter2/);
    return lines.join("\n");
  }

  async function assertRefused(...values: readonly string[]): Promise<void> {
    const message = await messageOf(download(() => assert.fail("used")));
    naming(...values)({ message });
    assert.doesNotMatch(message, /hunter2/);
  }

  it("try GitHub and get.pulumi.com through the proxy, and find nothing if it refuses", async () => {
    forget();
    for (const scheme of ["http://", ""]) {
      tunnels.clear();
      process.env.https_proxy = `${scheme}me:hunter2%40@${address}`;
      assert.equal(await findArchive(cliArchive("3.259.0")), undefined);
      assert.deepEqual(Object.fromEntries(tunnels), {
        "get.pulumi.com:443": LOGIN,
        "github.com:443": LOGIN,
      });
    }
  });

  it("fail with an error that names http_proxy if the proxy URL is malformed", async () => {
    for (const password of ["hunter2#", "hunter2%"]) {
      process.env.http_proxy = `http://me:${password}@${address}`;
      await assertRefused("http_proxy");
    }
  });

  it("keep the mirror's password out of command lines, and are deleted after use", async () => {
    const children: ChildProcess[] = [];
    const record = (event: unknown) => children.push((event as { process: ChildProcess }).process);
    const seen: string[] = [];
    answers[LIST] = body(`${sum("sha256")}  ${name}\n`);
    subscribe("child_process", record);
    await download((file) => seen.push(file, readFileSync(file, "utf8"))).finally(() =>
      unsubscribe("child_process", record),
    );
    assert.deepEqual([existsSync(seen[0] ?? "."), seen[1]], [false, "content"]);
    assert.notEqual(children.length, 0);
    assert.doesNotMatch(children.flatMap(({ spawnargs }) => spawnargs).join(), /hunter2/);
  });

  it("fail instead of building from source if the mirror URL is bad, or gives 401 or 404", async () => {
    for (const [mirror, said] of [
      ["me:hunter2@mirror.example", "mirror.example"],
      [`http://me:a/hunter2@${address}`, "%2F"],
      [`http://hunter2@${address}`, "404"],
      [`http://me:hunter2 "%@${address}/pulumi`, "401"],
    ] as const) {
      process.env.DOCKERNET_PULUMI_MIRROR = mirror;
      await assertRefused(said);
    }
  });

  it("are not used if the connection closes before the file is complete", async () => {
    answers[name] = cut;
    await assertRefused(name);
  });

  it("are verified against SHA-256 and SHA-1 checksum lists in Pulumi's formats", async () => {
    assert.equal(cliArchive("3.259.0").checksums, "pulumi-3.259.0-checksums.txt");
    for (const [algorithm, path] of [
      ["sha256", name],
      ["sha1", `./${name}`],
    ] as const) {
      answers[LIST] = body(`${sum(algorithm, "other")}  ${path}.sig\n${sum(algorithm)}  ${path}\n`);
      naming(name, algorithm, LIST)({ message: await download(() => {}) });
    }
  });

  for (const [what, answer, said] of [
    ["has a different checksum", body(`${sum("sha256", "other")}  ${name}\n`), sum("sha256")],
    ["lacks the archive", body(`${sum("sha256")}  other.tar.gz\n`), LIST],
    ["is truncated", cut, LIST],
    ["is missing", status(404), LIST],
    ["is missing on S3, which answers with HTTP 403", status(403), LIST],
    ["is empty", body(""), LIST],
    ["fails with HTTP 503", status(503), "503"],
  ] as const) {
    it(`are not used if the list of checksums ${what}`, async () => {
      answers[LIST] = answer;
      await assertRefused(said);
    });
  }
});
