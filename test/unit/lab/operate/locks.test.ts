import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Process } from "../../../../lab/hosts/processes.ts";
import { judgeLocks } from "../../../../lab/operate/doctor/state.ts";
import { readLocks } from "../../../../lab/operate/state/locks.ts";
import type { Lock } from "../../../../lab/recovery/locks.ts";
import { PROJECT } from "../../../../toolchain/environment.ts";
import { backendFolder, locksFolder } from "../../../../toolchain/fileBackend.ts";
import { scratchFolder } from "../../../support/workshop.ts";

describe("the stack locks of a Pulumi file backend", () => {
  const backend = scratchFolder();

  it("are listed with their owner, or without an owner if the lock file is unreadable", () => {
    const folder = locksFolder(backend, "mine");
    mkdirSync(folder, { recursive: true });
    const timestamp = "2026-01-01T01:00:00.5+01:00";
    writeFileSync(
      join(folder, "a.json"),
      JSON.stringify({ pid: 7, username: "ann", hostname: "there", timestamp }),
    );
    writeFileSync(join(folder, "b.json"), "");
    writeFileSync(join(folder, "b.json.attrs"), "{}");
    const [whole, broken, ...more] = readLocks(backend, "mine");
    assert.deepEqual(whole, {
      file: join(folder, "a.json"),
      since: new Date("2026-01-01T00:00:00.500Z"),
      owner: { pid: 7, user: "ann", host: "there" },
    });
    assert.deepEqual([broken?.file, broken?.owner, more], [join(folder, "b.json"), undefined, []]);
    assert.deepEqual(readLocks(backend, "other"), []);
  });

  it("are looked up under the project folder if the backend URL is relative", () => {
    assert.equal(backendFolder("file://./states"), join(PROJECT, "states"));
  });

  it("are looked up in the right folder if the checkout's path has special characters", () => {
    for (const name of [
      "plain",
      "a b",
      "c#d",
      "e?f",
      "g%20h",
      "%",
      "%zz",
      "i'j\"k",
      "ü~",
      "l&m=n;o",
      "$(p)`q`",
      "r\\s[t]*",
    ]) {
      const root = join(backend, name);
      mkdirSync(join(root, ".dockernet"), { recursive: true });
      const known = ["PATH", "ORIGIN", "HOME"].map((key) => `DOCKERNET_${key}=\n`).join("");
      writeFileSync(join(root, ".dockernet", "machine"), `DOCKERNET_PULUMI=/bin/sh\n${known}`);
      writeFileSync(join(root, ".dockernet", "passphrase"), "secret");
      symlinkSync(join(PROJECT, "toolchain"), join(root, "toolchain"));
      const script = `PATH=$PATH; keep=$PATH; . "$given"; PATH=$keep; printf %s "$PULUMI_BACKEND_URL"`;
      const given = join(PROJECT, "toolchain", "commands", "environment.sh");
      const env = { PATH: process.env.PATH, HOME: root, root, given };
      const url = execFileSync("sh", ["-c", script], { env, encoding: "utf8" });
      assert.equal(fileURLToPath(url), join(root, ".dockernet", "state"), name);
      assert.equal(backendFolder(url), join(root, ".dockernet", "state"), name);
    }
  });
});

describe("lab doctor on a locked stack", () => {
  const since = new Date("2026-01-01T00:00:00.500Z");
  const run: Process = {
    pid: 7,
    parent: 1,
    session: 7,
    started: since.getTime() - 1,
    program: "pulumi",
    command: ["pulumi"],
    cwd: "/",
    environment: {},
  };
  const owner = { pid: 7, user: "ann", host: hostname() };
  const lock: Lock = { file: "/lock.json", since, owner };
  const cases: readonly [what: string, Lock, Process[], expected: RegExp][] = [
    [
      "suggests waiting if the lock's process is running",
      lock,
      [run],
      /process 7 .*ann .* 2026-01-01T00:00:00Z .* wait/,
    ],
    [
      "suggests lab recover if the lock's process has exited",
      lock,
      [],
      /that process exited.* npx lab recover mine$/,
    ],
    [
      "suggests waiting if a run that seems newer than the lock has its pid",
      lock,
      [{ ...run, started: since.getTime() + 9_000 }],
      /wait for it.* npx lab recover mine$/,
    ],
    [
      "suggests waiting if another machine holds the lock",
      { ...lock, owner: { ...owner, host: "there" } },
      [],
      /on there, .* wait for it/,
    ],
    [
      "names the lock file and suggests lab recover if the file is unreadable",
      { file: "/lock.json", since },
      [run],
      / \/lock\.json npx lab recover mine$/,
    ],
  ];
  for (const [what, each, all, expected] of cases) {
    it(what, () => {
      const [{ what: title, why, fix } = assert.fail(), ...more] = judgeLocks("mine", [each], {
        hostName: hostname(),
        processes: all,
        isWhole: true,
        sharingOf: () => "own",
      });
      assert.match([title, why, fix].filter(Boolean).join(" "), expected);
      assert.deepEqual(more, []);
    });
  }
});
