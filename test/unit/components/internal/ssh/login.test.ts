import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { PinnedLogin } from "../../../../../components/internal/ssh/account.ts";
import { pinnedLogin } from "../../../../../components/internal/ssh/login.ts";
import { eventually } from "../../../../support/assertions.ts";
import { scratchFolder } from "../../../../support/workshop.ts";

const LOGIN = {
  address: "127.0.0.1",
  port: 22,
  user: "root",
  hostKey: "ssh-ed25519 AAAA",
  agentSocket: "agent",
  slowness: 1,
};

/** A program that holds the key files of an SSH login until its stdin ends, without connecting. */
const PROGRAM = `
import { once } from "node:events";
import { pinnedLogin } from "${new URL("../../../../../components/internal/ssh/login.ts", import.meta.url)}";
const login = ${JSON.stringify({ ...LOGIN, privateKey: "key" })};
const { removeKeys } = await pinnedLogin({ ...login, jump: login }).prepare();
console.log("logging in");
await once(process.stdin.resume(), "end");
removeKeys();`;

describe("the logins that share a session", () => {
  const idOf = (changes: Partial<PinnedLogin>) => pinnedLogin({ ...LOGIN, ...changes }).id;

  it("have the same key, as text or as a file", () => {
    const keyFile = join(scratchFolder(), "key");
    writeFileSync(keyFile, "key\n");
    assert.equal(idOf({ keyFile }), idOf({ privateKey: "key", agentSocket: "other" }));
  });

  it("have the same machine, user and credentials", () => {
    const changes = [
      {},
      { vmSerial: "successor" },
      { hostKey: "ssh-ed25519 BBBB" },
      { port: 2222 },
      { user: "admin" },
      { privateKey: "key" },
      { agentSocket: "other" },
      { password: "secret" },
      { jump: LOGIN },
    ];
    assert.equal(new Set(changes.map(idOf)).size, changes.length);
  });
});

describe("the temporary private key files of a login", function () {
  this.timeout(30_000);

  for (const signal of ["SIGINT", "SIGKILL", undefined] as const) {
    it(`are removed after ${signal ?? "the login"}`, async () => {
      const TMPDIR = scratchFolder();
      const env = { PATH: process.env.PATH, TMPDIR };
      const program = spawn(process.execPath, ["--input-type=module", "-e", PROGRAM], {
        env,
        detached: true,
      });
      await once(program.stdout, "data");
      const keys = globSync("*/*key", { cwd: TMPDIR });
      // Pulumi sends its signals to the whole process group.
      if (signal) process.kill(-Number(program.pid), signal);
      else program.stdin.end();
      await once(program, "exit");
      assert.equal(keys.length, 2);
      await eventually(async () => assert.deepEqual(readdirSync(TMPDIR), []));
    });
  }
});
