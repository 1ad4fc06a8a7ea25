import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { knockIn } from "../../../../../components/host/machines/knock.ts";
import { runScript, sshShell } from "../../../../../components/internal/shell/hostShell.ts";
import type { PinnedLogin } from "../../../../../components/internal/ssh/account.ts";
import { ConnectionLost } from "../../../../../components/internal/ssh/connection.ts";
import { loginOfShell, pinnedLogin } from "../../../../../components/internal/ssh/login.ts";
import { LoginError, Session } from "../../../../../components/internal/ssh/session.ts";
import { TimeoutError } from "../../../../../components/internal/util/run.ts";
import { eventually } from "../../../../support/assertions.ts";
import { fakeProgramsOnPath } from "../../../fakes.ts";

const LOGIN = {
  address: "node1",
  port: 22,
  user: "admin",
  hostKey: "ssh-ed25519 AAAA",
  agentSocket: "agent",
  slowness: 1,
};
const RUNS_HERE = 'for command; do :; done; eval "$command"';
const fails = (message: string) => `echo '${message}' >&2; exit 255`;
const DENIED = fails("admin@node1: Permission denied (publickey).");
const REFUSED = fails("ssh: connect to host node1 port 22: Connection refused");

describe("a session", function () {
  this.timeout(30_000);
  const { folder, program } = fakeProgramsOnPath();
  const file = (name: string) => join(folder, name);
  /** Stands in for ssh, and notes the process id of each login. */
  const ssh = (script: string) => program("ssh", `echo $$ >>${file("logins")}\n${script}`);
  const logins = () => readFileSync(file("logins"), "utf8").trim().split("\n").map(Number);
  const opened: Session[] = [];
  function open(
    script = RUNS_HERE,
    changes: Partial<PinnedLogin> = {},
    pausesMs: number[] = [],
  ): Session {
    ssh(script);
    const session = new Session(pinnedLogin({ ...LOGIN, ...changes }), pausesMs);
    opened.push(session);
    return session;
  }
  const ask = async (session: Session, input: string) => String(await session.ask({ input }));
  function letPass(seconds: number): void {
    const now = performance.now.bind(performance);
    performance.now = () => now() + 1000 * seconds;
  }
  afterEach(() => {
    Reflect.deleteProperty(performance, "now");
    for (const session of opened.splice(0)) session.close();
    for (const name of ["logins", "id", "note"]) rmSync(file(name), { force: true });
  });

  it("answers parallel questions byte for byte, after one login", async () => {
    const session = open(`printf 'a banner without an end'; ${RUNS_HERE}`);
    const bytes = Buffer.from(Array.from({ length: 100_000 }, (_, index) => (index * 7) % 256));
    writeFileSync(file("bytes"), bytes);
    const sizes = [0, 1, 56, 57, 285, 286, 4096, 65_537, ...Array(12).fill(100_000)];
    const answers = sizes.map((size) => session.ask({ input: `head -c ${size} ${file("bytes")}` }));
    assert.deepEqual(
      await Promise.all(answers),
      sizes.map((size) => bytes.subarray(0, size)),
    );
    assert.equal(logins().length, 1);
  });

  it("answers in full although the login prints text without a newline before each line", async () => {
    const noisy = `while IFS= read -r line; do printf 'noise%s\\n' "$line"; done`;
    const session = open(`{ ${RUNS_HERE}; } | ${noisy}`);
    assert.equal(await ask(session, "seq 500"), String(execFileSync("seq", ["500"])));
    const lines: string[] = [];
    await session.ask({ input: "printf 'one\\ntwo'", onLine: (line) => lines.push(line) });
    assert.deepEqual(lines, ["one", "two"]);
  });

  it("fails a question if a part of the answer is lost", async () => {
    const session = open(`{ ${RUNS_HERE}; } | sed -u '/ out MQoy/d; / err MQoy/d; / line 2$/d'`);
    await assert.rejects(ask(session, "seq 500"), /lost/);
    await assert.rejects(ask(session, "seq 500 >&2"), /lost/);
    await assert.rejects(session.ask({ input: "seq 3", onLine: () => undefined }), /lost/);
    assert.equal(await ask(session, "echo 7"), "7\n");
  });

  it("keeps set -e in force for a question", async () => {
    await assert.rejects(ask(open(), "set -e; false; echo on"), { code: 1, stdout: "" });
  });

  it("reports the exit code and both outputs of a script that fails", async () => {
    const script = `echo "it's"; echo '<dockernet:session> 1 end 0' >&2; return 7`;
    const failure = { code: 7, stdout: "it's\n", stderr: "<dockernet:session> 1 end 0\n" };
    await assert.rejects(runScript(open().shell(), script), failure);
  });

  it("passes a line on before the question has ended", async () => {
    const lines: string[] = [];
    const onLine = (line: string) => {
      lines.push(line);
      writeFileSync(file("note"), "");
    };
    const input = `echo one; until [ -e ${file("note")} ]; do sleep 0.05; done; echo two`;
    await open().ask({ input, onLine });
    assert.deepEqual(lines, ["one", "two"]);
  });

  it("goes on after a question has exceeded its time limit", async () => {
    const session = open();
    await assert.rejects(session.ask({ input: "sleep 2", timeoutMs: 200 }), TimeoutError);
    assert.deepEqual([await ask(session, "echo 1"), logins().length], ["1\n", 1]);
  });

  it("logs in again if the user has got another group", async () => {
    program("id", `cat ${file("note")}`);
    writeFileSync(file("note"), "1000");
    const session = open();
    await ask(session, ":");
    writeFileSync(file("note"), "1000 999");
    assert.deepEqual([await ask(session, "echo 1"), logins().length], ["1\n", 2]);
  });

  it("asks again over a new login if the connection is lost, unless the script changes the host", async () => {
    const session = open('for command; do :; done; exec setsid sh -c "$command"');
    const cut = `kill -KILL -$(tail -n 1 ${file("logins")})`;
    const input = `if [ -e ${file("note")} ]; then echo 1; else : >${file("note")}; ${cut}; fi`;
    assert.deepEqual([await ask(session, input), logins().length], ["1\n", 2]);
    await assert.rejects(session.ask({ input: cut, changesHost: true }), ConnectionLost);
    assert.equal(logins().length, 2);
  });

  it("replaces a connection that has fallen silent, and avoids the user's shared connection", async () => {
    const shared = "echo '<dockernet:session> 0 ready'; exec cat >/dev/null";
    ssh(`case $* in *ControlPath=none*) ${RUNS_HERE} ;; *) exec 3>&1; ${shared} ;; esac`);
    const shell = { ...sshShell(LOGIN, []), slowness: 0.1 };
    const session = new Session(loginOfShell(shell, "use an open connection"));
    opened.push(session);
    // The question takes longer than the silence after which a connection counts as dead.
    assert.deepEqual([await ask(session, "sleep 1.3; echo 1"), logins().length], ["1\n", 2]);
  });

  it("tries a denied login once, until it is told to forget the failure", async () => {
    const session = open(DENIED);
    await Promise.all([1, 2].map(() => assert.rejects(ask(session, ":"), LoginError)));
    await assert.rejects(ask(session, ":"), LoginError);
    assert.equal(logins().length, 1);
    ssh(RUNS_HERE);
    session.forgetFailure();
    assert.equal(await session.failure(), undefined);
  });

  it("answers all waiting questions if a refusal ends before the last retry", async () => {
    const session = open(
      `[ $(wc -l <${file("logins")}) -gt 2 ] || { ${REFUSED}; }; ${RUNS_HERE}`,
      {},
      [1, 1],
    );
    const answers = await Promise.all([ask(session, "echo 1"), ask(session, "echo 2")]);
    assert.deepEqual([answers, logins().length], [["1\n", "2\n"], 3]);
  });

  it("pauses for a rate limit after the retries, and then logs in once more", async () => {
    const session = open(REFUSED, {}, [1, 1]);
    const loginsAfter = async (seconds: number) => {
      letPass(seconds);
      await assert.rejects(ask(session, ":"), LoginError);
      return logins().length;
    };
    assert.deepEqual(
      [await loginsAfter(0), await loginsAfter(20), await loginsAfter(12)],
      [3, 3, 4],
    );
    ssh(RUNS_HERE);
    letPass(32);
    assert.equal(await ask(session, "echo 1"), "1\n");
  });

  it("does not wait for a dead host again with the next questions", async () => {
    const session = open(
      fails("ssh: connect to host node1 port 22: Connection timed out"),
      {},
      [1],
    );
    const failure = session.failure();
    letPass(30);
    await failure;
    ssh(RUNS_HERE);
    letPass(60);
    await assert.rejects(ask(session, ":"), LoginError);
    letPass(60);
    assert.deepEqual([await ask(session, "echo 1"), logins().length], ["1\n", 2]);
  });

  it("never repeats a login with a rejected or unreadable key by itself", async () => {
    for (const script of [DENIED, fails('Load key "key": invalid format')]) {
      const session = open(script, { privateKey: "key" }, [1]);
      await assert.rejects(ask(session, ":"), LoginError);
      letPass(3600);
      await assert.rejects(ask(session, ":"), LoginError);
    }
    assert.equal(logins().length, 2);
  });

  it("tells the causes of a rejected login apart", async () => {
    const adviceOn = async (script: string, changes?: Partial<PinnedLogin>) =>
      (await open(script, changes).failure())?.advice;
    program("ssh-add", "echo The agent has no identities.; exit 1");
    const { id, fix } = (await adviceOn(DENIED)) ?? {};
    assert.deepEqual([id, fix], ["ssh-agent", "ssh-add"]);
    assert.equal((await adviceOn(DENIED, { privateKey: "key" }))?.id, "ssh-key");
    program("ssh-add", ":");
    assert.equal((await adviceOn(DENIED))?.id, "ssh-key");
    assert.equal((await adviceOn("echo Please login as ubuntu; exit 142"))?.id, "login-shell");
    assert.equal((await adviceOn(fails("Host key for node1 has changed")))?.id, "host-key");
  });

  it("removes the key's file once it has logged in", async () => {
    const notesKey = `for word; do case $word in */key) echo "$word" >${file("note")}; test -s "$word" || exit ;; esac; done`;
    await ask(open(`${notesKey}; ${RUNS_HERE}`, { privateKey: "key" }), ":");
    assert.equal(existsSync(readFileSync(file("note"), "utf8").trim()), false);
  });

  it("neither keeps Node.js running nor outlives it", async () => {
    ssh(RUNS_HERE);
    const source = (name: string) =>
      new URL(`../../../../../components/internal/ssh/${name}.ts`, import.meta.url);
    const program = `import { Session } from "${source("session")}";
      import { pinnedLogin } from "${source("login")}";
      await new Session(pinnedLogin(${JSON.stringify(LOGIN)})).ask({ input: ":" });`;
    execFileSync(process.execPath, ["--input-type=module", "-e", program], { timeout: 20_000 });
    const isRunning = (pid: number) => existsSync(`/proc/${pid}/fd/0`);
    await eventually(async () => assert.deepEqual(logins().map(isRunning), [false]));
  });

  it("calls a machine silent only if its refusal outlasts a rate limit", async () => {
    const once = `[ -e ${file("note")} ] || { : >${file("note")}; ${REFUSED}; }; ${RUNS_HERE}`;
    assert.equal((await knockIn(open(once), 1)).kind, "answers");
    assert.equal((await knockIn(open(REFUSED), 1)).kind, "silent");
  });
});
