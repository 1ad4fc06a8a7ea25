import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { assignments, readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { run } from "../../../../../components/internal/util/run.ts";
import { scratchFolder } from "../../../../support/workshop.ts";
import { fakePrograms } from "../../../fakes.ts";

const ENGINE = readScript(
  new URL("../../../../../components/host/docker/engine.sh", import.meta.url),
);
const LOGIN = "ann:hunter2\\t$x";

describe("downloading the Docker archive on a host", () => {
  let archive: Buffer;
  let address: string;
  let isCutOff: boolean;
  let starts: number[];
  const mirror = createServer(({ url, headers }, response) => {
    if (headers.authorization !== `Basic ${btoa(LOGIN)}`) return response.writeHead(401).end();
    if (url !== "/docker.tgz") return response.writeHead(404).end();
    const start = Number(/\d+/.exec(headers.range ?? "0"));
    const size = archive.length;
    starts.push(start);
    const range = {
      "content-range": `bytes ${start}-${size - 1}/${size}`,
      "content-length": size - start,
    };
    response.writeHead(start === 0 ? 200 : 206, { ...range, connection: "close" });
    return response.end(archive.subarray(start, isCutOff ? start + 10 : size));
  });

  before(async () => {
    const folder = scratchFolder();
    mkdirSync(join(folder, "docker"));
    writeFileSync(join(folder, "docker/dockerd"), "#!/bin/sh\necho Docker version 1.2.3, build x", {
      mode: 0o755,
    });
    archive = execFileSync("tar", ["-czC", folder, "docker"]);
    await once(mirror.listen(0, "127.0.0.1"), "listening");
    address = `127.0.0.1:${(mirror.address() as AddressInfo).port}`;
  });
  beforeEach(() => {
    isCutOff = false;
    starts = [];
  });
  after(() => mirror.close());

  function host() {
    const { program, folder, PATH } = fakePrograms();
    const downloads = scratchFolder();
    program("sleep", "");
    for (const name of ["curl", "sed", "grep"])
      program(name, `echo "$*" >>${folder}/arguments; PATH=\${PATH#*:} exec ${name} "$@"`);
    const sum = createHash("sha256").update(archive).digest("hex");
    const defaults = {
      URL: `http://${LOGIN}@${address}/docker.tgz`,
      VERSION: "1.2.3",
      SHA256_AMD64: sum,
      SHA256_ARM64: sum,
      DOWNLOADS: downloads,
      ARCHIVE_HOME: join(folder, "home"),
      LEDGER: join(folder, "ledger"),
      LINKS: join(folder, "dockerd"),
      UNIT_FILE: join(folder, "unit"),
    };
    const install = (variables: Readonly<Record<string, string>> = {}) => {
      const input = `${ENGINE}\n${assignments({ ...defaults, ...variables })}\ninstall_archive`;
      return run("sh", ["-eus"], { input, env: { PATH, no_proxy: "*" } });
    };
    return { program, folder, downloads, install };
  }

  const hidesPassword = ({
    stdout,
    stderr,
  }: {
    readonly stdout: string;
    readonly stderr: string;
  }): boolean => {
    assert.match(stderr, /http:\/\//);
    assert.doesNotMatch(stdout + stderr, /hunter2/);
    return true;
  };

  it("installs silently, and keeps the URL's password out of arguments and the unit file", async () => {
    const { install, folder, downloads } = host();
    assert.equal(await install(), "");
    assert.deepEqual([existsSync(join(folder, "dockerd")), readdirSync(downloads)], [true, []]);
    for (const file of ["arguments", "unit"])
      assert.doesNotMatch(readFileSync(join(folder, file), "utf8"), /hunter2/);
  });

  it("keeps an interrupted download in a private folder, and resumes it on the next run", async () => {
    const { install, downloads } = host();
    isCutOff = true;
    await assert.rejects(install(), hidesPassword);
    const modes = readdirSync(downloads).map(
      (name) => statSync(join(downloads, name)).mode & 0o777,
    );
    assert.deepEqual(modes, [0o700]);
    isCutOff = false;
    await install();
    assert.deepEqual([starts, readdirSync(downloads)], [[0, 10, 20, 30, 40, 50], []]);
  });

  it("deletes the download and hides credentials if the URL, checksum or version is wrong", async () => {
    const { install, downloads } = host();
    const wrong: Record<string, string>[] = [
      { URL: `http://${LOGIN}@${address}/[absent` },
      { URL: `http://${address}/docker.tgz?token=hunter2` },
      { URL: `http://${address}/docker.tgz?user=a@b&token=hunter2` },
      { SHA256_AMD64: "0", SHA256_ARM64: "0" },
      { VERSION: "4.5.6" },
    ];
    for (const variables of wrong) {
      await assert.rejects(install(variables), hidesPassword);
      assert.deepEqual(readdirSync(downloads), []);
    }
  });

  it("hides a password that curl mistakes for the host name and prints in its error", async () => {
    const { install, program } = host();
    program("curl", "echo 'curl: (6) Could not resolve host: hunter2' >&2; exit 6");
    for (const mark of "/?#@")
      await assert.rejects(
        install({ URL: `http://ann:a@hunter2${mark}hunter2@${address}/docker.tgz` }),
        hidesPassword,
      );
  });
});
