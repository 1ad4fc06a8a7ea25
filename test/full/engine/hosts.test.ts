import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { local } from "@pulumi/command";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { HostScript, type SshHost } from "../../../components/host/HostScript.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { eventually, messageOf, naming } from "../../support/assertions.ts";
import { previewChanges } from "../../support/environment/drift.ts";
import { type SshServer, startSshServer } from "../../support/hosts/sshServer.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

const FILE = new URL("../../support/hosts/file.sh", import.meta.url);
const GENERATE = new URL("../../../components/host/key/generate.sh", import.meta.url);

describe("HostScript's connection to its host", function () {
  this.timeout(120_000);
  const container = uniqueName("dockernet-hosts");
  const work = scratchFolder();
  const password = randomBytes(12).toString("hex");
  let server: SshServer;
  let stack: TestStack;

  before(async () => {
    server = await startSshServer(container, work, password);
  });
  beforeEach(async () => {
    const state = mkdtempSync(join(work, "state-"));
    stack = await inlineStack("hosts", "test", state);
  });
  after(() => runOrUndefined("docker", ["rm", "--force", container]));

  /**
   * Returns a program that creates a file on the SSH server. The arguments override the server's
   * connection and host settings.
   */
  const onHost =
    (connection: Partial<SshServer["connection"]>, host: Partial<SshHost> = {}): PulumiFn =>
    async () => {
      const variables = { FILE: "/tmp/file", TEXT: "text", JOURNAL: "/tmp/journal" };
      const target: SshHost = {
        kind: "ssh",
        name: "docker-node9",
        connection: { ...server.connection, ...connection },
        ...host,
      };
      new HostScript("file", { host: target, script: FILE, variables });
    };
  /**
   * Runs a `pulumi up` that must fail, and returns the error from the diagnostics with the name of
   * the failed resource.
   */
  const failure = async (program: PulumiFn) => {
    const said = await messageOf(stack.up({ program }));
    const diagnostic = /\n {2}command:remote:Command \((.*)\):\n {4}error: (.*)\n/.exec(said);
    return { resource: diagnostic?.[1], error: diagnostic?.[2] };
  };
  const journal = async () =>
    (await server.exec("sh", "-c", "cat /tmp/journal; : >/tmp/journal")).split("\n");

  it("detects drift when the SSH login uses a password, a key with a passphrase, or an agent socket", async () => {
    const { lockedKey, agentSocket } = server;
    for (const login of [
      { privateKey: undefined, password },
      { privateKey: lockedKey, privateKeyPassword: password },
      { privateKey: undefined, agentSocketPath: agentSocket },
    ]) {
      const program = onHost(login);
      await stack.up({ program });
      await server.exec("rm", "/tmp/file");
      const { drifted, stdout } = await previewChanges(stack, { program });
      assert.deepEqual(drifted, ["file"], stdout);
    }
    await journal();
  });

  it("fails after four attempts when the host refuses connections", async () => {
    const { resource, error } = await failure(onHost({ port: 1 }));
    assert.equal(resource, "file@docker-node9");
    assert.equal(
      error,
      "after 4 failed attempts: dial tcp 127.0.0.1:1: connect: connection refused",
    );
  });

  it("fails after four attempts when connections to the host time out", async () => {
    const { port, stop } = await silence();
    try {
      const { error } = await failure(onHost({ port }));
      assert.equal(error, `after 4 failed attempts: dial tcp 127.0.0.1:${port}: i/o timeout`);
    } finally {
      stop();
    }
  });

  it("waits for a host that is still booting only if bootSec is set", async () => {
    const relay = closedRelay(server.connection.port);
    try {
      const { error } = await failure(onHost(relay.at));
      assert.match(error ?? "", /connection refused$/);
      relay.openIn(4000);
      await stack.up({ program: onHost(relay.at, { bootSec: 20 }) });
      await stack.destroy();
      assert.deepEqual(await journal(), ["up /tmp/file", "down /tmp/file"]);
    } finally {
      relay.stop();
    }
  });

  it("fails with the host's name when the host rejects the user's key or presents the wrong host key", async () => {
    await assert.rejects(
      stack.up({ program: onHost({ privateKey: server.strangerKey }) }),
      naming("docker-node9", "authorized_keys"),
    );
    await assert.rejects(
      stack.up({ program: onHost({ hostKey: server.otherKey }) }),
      naming("docker-node9", "hostKey"),
    );
    assert.deepEqual(await journal(), [""]);
  });

  it("does not connect to a host that is marked as gone, whether or not the Pulumi state has its scripts", async () => {
    await stack.up({ program: onHost({}) });
    const gone = onHost({ port: 1 }, { gone: true });
    await stack.up({ program: gone });
    assert.deepEqual((await stack.info())?.resourceChanges, { same: 2 });
    await unchanged({ stack }, { program: gone });
    await stack.destroy();
    await stack.up({ program: gone });
    await stack.destroy();
    assert.deepEqual(await journal(), ["up /tmp/file"]);
  });

  it("previews no changes when a host's `gone` mark is removed again", async () => {
    await stack.up({ program: onHost({}) });
    await stack.up({ program: onHost({}, { gone: true }) });
    await unchanged({ stack }, { program: onHost({}) });
    await stack.up({ program: onHost({}) });
    await stack.destroy();
    assert.deepEqual(await journal(), ["up /tmp/file", "down /tmp/file"]);
  });

  it("refuses a new address without an `identity`, and replaces the script only for a new `identity`", async () => {
    for (const [host, change, expected] of [
      [{ identity: "b" }, "replace", ["up", "down", "up", "down"]],
      [{ identity: "a" }, "update", ["up", "up", "down"]],
    ] as const) {
      await stack.up({ program: onHost({}, { identity: "a" }) });
      await assert.rejects(stack.up({ program: onHost({ host: "localhost" }) }), /identity: "a"/);
      const moved = onHost({ host: "localhost" }, host);
      await stack.up({ program: moved });
      assert.deepEqual((await stack.info())?.resourceChanges, { same: 1, [change]: 1 });
      await unchanged({ stack }, { program: moved });
      await stack.destroy();
      assert.deepEqual(
        await journal(),
        expected.map((verb) => `${verb} /tmp/file`),
      );
    }
  });

  it("reruns the script when the resource that creates the host is replaced, and skips `down` when that resource is deleted", async () => {
    const program =
      (generation: string): PulumiFn =>
      async () => {
        const resource = new local.Command("host", { create: "true", triggers: [generation] });
        await onHost({}, { resource })();
      };
    await stack.up({ program: program("one") });
    assert.deepEqual(await journal(), ["up /tmp/file"]);
    await stack.up({ program: program("two") });
    assert.deepEqual(
      (await journal()).filter((line) => line.startsWith("up")),
      ["up /tmp/file"],
    );
    await stack.destroy();
    assert.deepEqual(await journal(), [""]);
  });

  it("keeps a secret output out of the log and encrypted in the state, and preserves it when the script reruns", async () => {
    const program =
      (CHANGE: string): PulumiFn =>
      async () => {
        const options = { secretOutput: true, previousOutput: true };
        const host = { kind: "local" } as const;
        return {
          key: new HostScript("key", { host, script: GENERATE, variables: { CHANGE }, ...options })
            .stdout,
        };
      };
    const shown: string[] = [];
    await stack.up({ program: program("1"), onOutput: (line) => shown.push(line) });
    const first = (await stack.outputs()).key?.value;
    assert.match(first, /^-----BEGIN OPENSSH PRIVATE KEY-----\n.*\nssh-ed25519 \S+/s);
    await stack.up({ program: program("2"), onOutput: (line) => shown.push(line) });
    assert.equal((await stack.info())?.resourceChanges?.update, 1);
    assert.deepEqual((await stack.outputs()).key, { value: first, secret: true });
    const state = readFileSync(
      join(stack.workspace.workDir, ".pulumi/stacks/hosts/test.json"),
      "utf8",
    );
    assert.equal(`${state}${shown.join("")}`.includes("PRIVATE KEY"), false);
  });
});

/**
 * Opens a local port on which connections time out. The listening process is stopped and its accept
 * queue is full, so the port neither accepts nor refuses a connection.
 */
async function silence(): Promise<{ port: number; stop: () => void }> {
  const program = `const s = require("net").createServer().listen(0, "127.0.0.1", 1, () => console.log(s.address().port))`;
  const owner: ChildProcess = spawn(process.execPath, ["-e", program], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [line] = await once(owner.stdout as NodeJS.ReadableStream, "data");
  const port = Number(String(line));
  owner.kill("SIGSTOP");
  const queued: Socket[] = Array.from({ length: 4 }, () =>
    connect(port, "127.0.0.1").on("error", () => undefined),
  );
  // The kernel queues one connection more than the backlog.
  await eventually(() => assert.ok(queued.filter(({ connecting }) => !connecting).length >= 2));
  return {
    port,
    stop: () => {
      for (const socket of queued) socket.destroy();
      owner.kill("SIGKILL");
    },
  };
}

interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * Returns a relay that refuses connections until `openIn` opens the relay, and then forwards
 * connections to the port `to`. The relay's address is fixed. The operating system never assigns
 * that address to a server that asks for any free port, as Pulumi and its plugins do.
 */
function closedRelay(to: number): { at: Address; openIn: (ms: number) => void; stop: () => void } {
  const at: Address = { host: "127.0.0.9", port: 22_022 };
  const relay = createServer((near) => {
    const far = connect(to, "127.0.0.1");
    near.pipe(far).pipe(near);
    near.on("error", () => far.destroy());
    far.on("error", () => near.destroy());
  });
  return {
    at,
    openIn: (ms) => void setTimeout(ms).then(() => relay.listen(at.port, at.host)),
    stop: () => void relay.close(),
  };
}
