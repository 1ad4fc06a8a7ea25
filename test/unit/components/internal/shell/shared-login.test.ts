import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { awaitSharedLogin } from "../../../../../components/internal/shell/sharedLogin.ts";
import { sshOptions } from "../../../../../components/internal/shell/sshOptions.ts";
import { fakePrograms } from "../../../fakes.ts";

describe("the wait for a shared SSH login", () => {
  const ENDLESS = new Promise(() => undefined);
  function fakeSsh(options = sshOptions({ address: "192.0.2.1", hostKey: "ssh-ed25519 AAAA" })) {
    const { folder, program } = fakePrograms();
    const socket = join(folder, "socket");
    program("ssh", `[ "$1 $2" = "-O check" ] && [ -e ${socket} ]`);
    return { socket, shell: { interpreter: [join(folder, "ssh"), ...options] } };
  }

  it("lasts until the connection is open", async () => {
    const { socket, shell } = fakeSsh();
    void setTimeout(150).then(() => writeFileSync(socket, ""));
    await awaitSharedLogin(shell, ENDLESS);
    assert.ok(existsSync(socket));
  });

  it("ends if the other work has failed, or if the shell shares no connection", async () => {
    await assert.doesNotReject(awaitSharedLogin(fakeSsh().shell, Promise.reject(new Error())));
    await assert.doesNotReject(awaitSharedLogin(fakeSsh([]).shell, ENDLESS));
  });
});
