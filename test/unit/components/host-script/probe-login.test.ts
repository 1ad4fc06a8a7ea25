import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, readdirSync } from "node:fs";
import { eventually } from "../../../support/assertions.ts";
import { scratchFolder } from "../../../support/workshop.ts";

/** A program that holds the key files of an SSH login until its stdin ends, without connecting. */
const PROGRAM = `
import { once } from "node:events";
import { withLogin } from "${new URL("../../../../components/host-script/login.ts", import.meta.url)}";
const login = { host: "127.0.0.1", hostKey: "ssh-ed25519 AAAA", privateKey: "key" };
await withLogin({ ...login, proxy: login }, 1, async () => {
  console.log("logging in");
  await once(process.stdin.resume(), "end");
});`;

describe("the temporary private key files of a drift probe", function () {
  this.timeout(30_000);

  for (const signal of ["SIGINT", "SIGKILL", undefined] as const) {
    it(`are removed after ${signal ?? "the probe ends normally"}`, async () => {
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
