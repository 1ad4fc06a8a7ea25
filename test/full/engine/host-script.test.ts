import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { local } from "@pulumi/command";
import { type CustomResourceOptions, secret } from "@pulumi/pulumi";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { type Host, HostScript } from "../../../components/host/HostScript.ts";
import { RemoteEngine } from "../../../components/host/RemoteEngine.ts";
import { scriptOf } from "../../../components/internal/shell/hostShell.ts";
import { run } from "../../../components/internal/util/run.ts";
import { runOverSsh } from "../../../lab/hosts/overSsh.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { eventually, messageOf } from "../../support/assertions.ts";
import { released } from "../../support/container/rig.ts";
import { previewChanges } from "../../support/environment/drift.ts";
import { type SshServer, startSshServer } from "../../support/hosts/sshServer.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { uniqueName } from "../../support/workshop.ts";

const ROOTS_LOGINS = "grep -ls '^sshd: root' /proc/[0-9]*/cmdline";
/** Shell code that cuts root's SSH connections by killing their sshd processes on the server. */
const CUT = `kill -9 $(${ROOTS_LOGINS} | cut -d / -f 3)`;
/** The time limit, in seconds, of the script that keeps running after its SSH connection is cut. */
const LOST_SEC = 12;
const SCRIPT = new URL("../../support/hosts/file.sh", import.meta.url);

describe("HostScript, run locally and over SSH", function () {
  this.timeout(120_000);
  const container = uniqueName("dockernet-host-script");
  // The local and the remote script use the same paths. The SSH server is a container, so the files
  // do not collide.
  const work = join(tmpdir(), container);
  const one = join(work, "one");
  const two = join(work, "two");
  const journal = join(work, "journal");
  const password = randomBytes(12).toString("hex");
  let server: SshServer;
  let stack: TestStack;

  before(async () => {
    mkdirSync(work, { mode: 0o700 });
    server = await startSshServer(container, work, password);
    await server.exec("mkdir", "-p", work);
    stack = await inlineStack("host-script", "test", work);
  });
  after(async () => {
    await runOrUndefined("docker", ["rm", "--force", container]);
    rmSync(work, { recursive: true });
  });

  const file =
    (FILE: string, TEXT: string, timeoutSec?: number): PulumiFn =>
    async () => {
      const hosts: Record<string, Host> = {
        here: { kind: "local" },
        there: { kind: "ssh", connection: server.connection },
      };
      for (const [name, host] of Object.entries(hosts)) {
        const variables = { FILE: secret(FILE), TEXT, JOURNAL: journal };
        new HostScript(name, { host, script: SCRIPT, variables, identity: ["FILE"], timeoutSec });
      }
    };
  /**
   * Runs a command locally and on the SSH server, asserts that both print the same, and returns the
   * output.
   */
  const both = async (...command: [string, ...string[]]) => {
    const [program, ...args] = command;
    const answers = [
      await runOrUndefined(program, args),
      await server.exec(...command).catch(() => undefined),
    ];
    assert.equal(answers[0], answers[1]);
    return answers[0];
  };
  /**
   * Returns the script's `up` and `down` calls since the journal was last read, and clears the
   * journal.
   */
  const journalled = async () => {
    const lines = (await both("cat", journal)) ?? "";
    await Promise.all([run("rm", ["-f", journal]), server.exec("rm", "-f", journal)]);
    return lines.replaceAll(`${work}/`, "").split("\n");
  };
  const failure = (program: PulumiFn) => messageOf(stack.up({ program, continueOnError: true }));

  it("runs `up` with a variable that contains shell syntax passed literally, and with empty standard input", async () => {
    const text = `it's "$(touch ${work}/no)" \\\n; exit 1`;
    await stack.up({ program: file(one, text) });
    assert.equal(await both("cat", one), text);
    assert.equal(await both("ls", `${work}/no`), undefined);
    assert.deepEqual(await journalled(), ["up one"]);
    await unchanged({ stack }, { program: file(one, text) });
  });

  it("reruns `up` without `down` when a variable changes", async () => {
    await stack.up({ program: file(one, "changed") });
    assert.equal(await both("cat", one), "changed");
    assert.deepEqual(await journalled(), ["up one"]);
  });

  it("reruns `up` without `down` after each drift, and previews no change when the drift probe fails", async () => {
    const program = file(one, "changed");
    for (const _ of [1, 2]) {
      await both("sh", "-c", `rm ${one}; touch ${one}.unreadable`);
      const unseen = await previewChanges(stack, { program });
      assert.deepEqual([unseen.operations, unseen.unknown.length > 0], [["same"], true]);
      await both("rm", `${one}.unreadable`);
      const { updated, drifted, stdout } = await previewChanges(stack, { program });
      assert.deepEqual(
        [stdout.includes(one), stdout.includes("[secret] is missing")],
        [false, true],
      );
      assert.deepEqual([updated.sort(), drifted.sort()], Array(2).fill(["here", "there"]));
      assert.equal(await both("ls", one), undefined);
      await stack.up({ program });
      assert.deepEqual(await journalled(), ["up one"]);
      await unchanged({ stack }, { program });
    }
  });

  it("runs `down` with the old value and then `up` with the new value when an identity variable changes", async () => {
    await stack.up({ program: file(two, "changed") });
    assert.deepEqual([await both("ls", one), await both("cat", two)], [undefined, "changed"]);
    assert.deepEqual(await journalled(), ["down one", "up two"]);
  });

  it("runs nothing when `check` refuses an update, and does not run `down` when an update fails halfway", async () => {
    assert.match(
      await failure(file(two, "refused")),
      /sh -s -- update":\s+the text must not be refused\n/,
    );
    assert.equal(await both("cat", two), "changed");
    assert.match(
      await failure(file(two, "broken")),
      /sh -s -- update":\s+the text must not be broken\n/,
    );
    assert.equal(await both("cat", two), "broken");
    assert.deepEqual(await journalled(), ["up two"]);
    await stack.up({ program: file(two, "mended") });
    assert.equal(await both("cat", two), "mended");
    await journalled();
  });

  it("refuses another resource name for the same object, and keeps the object with the advised alias", async () => {
    const renamed =
      (aliases: string[]): PulumiFn =>
      async () => {
        const variables = { FILE: secret(two), TEXT: "mended", JOURNAL: journal };
        const args = { script: SCRIPT, variables, identity: ["FILE"] };
        new HostScript("here", args);
        const host = { kind: "ssh", connection: server.connection } as const;
        new HostScript("yonder", { ...args, host }, { aliases });
      };
    const refusal = await messageOf(stack.preview({ program: renamed([]) }));
    await assert.rejects(stack.up({ program: renamed([]) }));
    const [, alias = assert.fail(refusal)] = /aliases: \["(.*)"\]/.exec(refusal) ?? [];
    await stack.up({ program: renamed([alias]) });
    assert.equal(await both("cat", two), "mended");
    await unchanged({ stack }, { program: renamed([alias]) });
    await stack.destroy();
    await stack.up({ program: file(two, "mended") });
    await both("rm", journal);
  });

  it("runs `down` successfully when the script's file is already deleted", async () => {
    await both("rm", two);
    await stack.destroy();
    assert.deepEqual(await journalled(), ["down two"]);
  });

  it("undoes a first `up` that fails halfway or times out, and reports the reason", async () => {
    assert.match(
      await failure(file(one, "broken")),
      /status 1: running "timeout .* up":\s+the text must not be broken\n/,
    );
    assert.deepEqual(
      [await both("ls", one), await journalled()],
      [undefined, ["up one", "down one"]],
    );
    assert.match(
      await failure(file(one, "slow", 1)),
      /status 124: running .*time limit exceeded\n/s,
    );
    assert.deepEqual(
      [await both("ls", one), await journalled()],
      [undefined, ["up one", "down one"]],
    );
    await stack.destroy();
  });

  it("gives a script of 1.5.0 its whole here-document in an update, without `down`", async () => {
    const script = join(work, "document.sh");
    const text = "#!/bin/sh\n\n# note\ntrue";
    const up = `up() {\necho up >>"$JOURNAL"\ncat >"$FILE" << 'EOF'\n${text}\nEOF\n}`;
    writeFileSync(
      script,
      `check() { :; }\ndown() { echo down >>"$JOURNAL"; rm "$FILE"; }\n${up}\n`,
    );
    const madeWith =
      (Script: typeof HostScript): PulumiFn =>
      async () => {
        const args = {
          script: pathToFileURL(script),
          variables: { FILE: one, JOURNAL: journal },
          identity: ["FILE"],
        };
        new Script("here", args);
        new Script("there", { ...args, host: { kind: "ssh", connection: server.connection } });
      };
    await stack.up({ program: madeWith((await released("883979ca")).HostScript) });
    assert.equal(await both("cat", one), "true");
    await stack.up({ program: madeWith(HostScript) });
    assert.deepEqual([await both("cat", one), await journalled()], [text, ["up", "up"]]);
    await unchanged({ stack }, { program: madeWith(HostScript) });
    await stack.destroy();
    await journalled();
  });

  it("keeps a generated secret out of the error and the state, and refuses a NUL in the preview", async () => {
    const script = join(work, "talkative.sh");
    const up = 'up() { echo "login $KEY" >&2; [ "$END" = well ] || { echo "$KEY"; false; }; }';
    writeFileSync(script, `check() { :; }\ndown() { :; }\n${up}\n`);
    const talkative =
      (END: string, key = password): PulumiFn =>
      async () => {
        const args = { script, variables: { KEY: secret(key), END } };
        new HostScript("here", args);
        new HostScript("there", { ...args, host: { kind: "ssh", connection: server.connection } });
      };
    const refusal = await messageOf(stack.preview({ program: talkative("well", `${password}\0`) }));
    assert.match(refusal, /"KEY".*NUL/);
    const error = await failure(talkative("badly"));
    assert.match(error, /login \[secret\]/);
    const { stdout } = await stack.up({ program: talkative("well") });
    await unchanged({ stack }, { program: talkative("well") });
    const state = readFileSync(join(work, ".pulumi", "stacks", "host-script", "test.json"), "utf8");
    const leak = new RegExp(`.{0,80}${password}`, "g");
    for (const text of [refusal, error, stdout, state]) assert.equal(text.match(leak), null);
    await stack.destroy();
  });

  it("waits for an earlier run that lost its SSH connection to end and roll back before running `up`", async () => {
    const there =
      (TEXT: string): PulumiFn =>
      async () => {
        const variables = { FILE: one, TEXT, JOURNAL: journal };
        new HostScript("there", {
          host: { kind: "ssh", connection: server.connection },
          script: SCRIPT,
          variables,
          timeoutSec: LOST_SEC,
        });
      };
    const running = failure(there("slow"));
    while ((await runOrUndefined("docker", ["exec", container, "test", "-e", one])) === undefined)
      await setTimeout(100);
    await server.exec("sh", "-c", CUT);
    assert.match(await running, /without exit status or exit signal/);
    await stack.up({ program: there("after it") });
    assert.equal(await server.exec("cat", one), "after it");
    assert.deepEqual((await server.exec("cat", journal)).match(/^\w+/gm), ["up", "down", "up"]);
    await stack.destroy();
    await server.exec("rm", journal);
    assert.equal(await server.exec("sh", "-c", "ls /run | grep host-script || echo none"), "none");
  });

  /**
   * The login shells to test for root, each with its path and the startup file that the test
   * writes.
   */
  const SHELLS = {
    bash: ["/bin/bash", "/root/.bashrc"],
    dash: ["/bin/dash", "/root/.profile"],
    fish: ["/usr/bin/fish", "/root/.config/fish/config.fish"],
    zsh: ["/usr/bin/zsh", "/root/.zshenv"],
    csh: ["/bin/csh", "/root/.cshrc"],
  } as const;
  const login = async (name: keyof typeof SHELLS, ...lines: string[]) => {
    const [shell, file] = SHELLS[name];
    await server.exec("usermod", "--shell", shell, "root");
    const script = 'file=$1; shift; mkdir -p "$(dirname "$file")"; printf "%s\\n" "$@" >"$file"';
    await server.exec("sh", "-c", script, "sh", file, ...lines);
  };
  const access = () => {
    const { host: address, port, privateKey, hostKey } = server.connection;
    const keyFile = join(work, "key");
    writeFileSync(keyFile, privateKey, { mode: 0o600 });
    return { address, port, user: "root", keyFile, hostKey, sudo: false };
  };
  const NOISE = [
    "echo Welcome to the host",
    "printf Welcome",
    "sh -c 'echo to all >&2'",
    "umask 077",
    "false",
  ];

  for (const shell of Object.keys(SHELLS) as (keyof typeof SHELLS)[]) {
    it(`keeps text that the login shell ${shell} prints at startup out of the output of commands and scripts`, async () => {
      // The SSH server also sends a banner and sets a non-English locale for its users.
      await login(shell, ...NOISE);
      const words = ["it's", "a\\b", "\\", "$HOME `id`", "{a,b} {{.Id}}", "*", "!x", 'quo"te', ""];
      const shown = words.map((word) => `<${word}>`).join("");
      assert.equal(await runOverSsh(access(), scriptOf(["printf", "<%s>", ...words])), shown);
      const failed = runOverSsh(access(), scriptOf(["ls", "/no such file"]));
      await assert.rejects(failed, {
        stdout: "",
        stderr: "ls: cannot access '/no such file': No such file or directory\n",
      });

      const program: PulumiFn = async () => {
        const host = { kind: "ssh", connection: server.connection } as const;
        const variables = { FILE: one, TEXT: shell, JOURNAL: journal };
        return {
          said: new HostScript("there", { host, script: SCRIPT, variables, expected: "written" })
            .stdout,
        };
      };
      await stack.up({ program });
      assert.equal((await stack.outputs()).said?.value, "written");
      assert.equal(await server.exec("stat", "--format", "%a", one), "644");
      await stack.destroy();
    });
  }

  it("corrects a recorded output that an older version stored with a login greeting in it", async () => {
    const program: PulumiFn = async () => {
      const variables = { FILE: one, TEXT: "text", JOURNAL: journal };
      const host = { kind: "ssh", connection: server.connection } as const;
      return { said: new HostScript("there", { host, script: SCRIPT, variables }).stdout };
    };
    await stack.up({ program });
    const { version, deployment } = await stack.exportStack();
    for (const { type, inputs, outputs } of deployment.resources) {
      if (type !== "command:remote:Command") continue;
      for (const each of [inputs, outputs])
        each.stdin = String(each.stdin).replaceAll("framed", "printed");
      outputs.stdout = "Welcome to the host\nwritten";
    }
    await stack.importStack({ version, deployment });
    await stack.preview({ program });
    await stack.up({ program });
    assert.equal((await stack.outputs()).said?.value, "written");
    await stack.destroy();
  });

  it("reports the message of a login shell that exits early, and runs the script once the shell is fixed", async () => {
    const program: PulumiFn = async () => {
      const variables = { FILE: one, TEXT: "text", JOURNAL: journal };
      new HostScript("there", {
        host: { kind: "ssh", connection: server.connection },
        script: SCRIPT,
        variables,
      });
    };
    await login("bash", "echo Please log in as the user debian", "exit 3");
    // The SSH server sends its banner only on the first connection.
    await assert.rejects(
      runOverSsh(access(), "true"),
      /root@127\.0\.0\.1 .*code 3 .*"Please log in as the user debian/,
    );
    await assert.rejects(stack.preview({ program }), /code 3 .*"Please log in as the user debian"/);
    await login("bash", "echo Please log in as the user debian", "exit 0");
    // Without probes, the command provider is the first to log in.
    await stack.setConfig("dockernet:probes", { value: "false" });
    const said = await failure(program);
    await stack.removeConfig("dockernet:probes");
    const urn = /there: .* "Please log in as the user debian".* --replace '(\S+)'/.exec(said)?.[1];
    // If the shell exits before the provider has sent the whole script, the command fails with EOF
    // and the error has no URN to replace.
    if (urn === undefined)
      assert.match(said, /EOF: running .*:\s+Please log in as the user debian\n/);
    await login("bash");
    await stack.up({ program, replace: urn === undefined ? [] : [urn] });
    assert.equal(await server.exec("cat", one), "text");
    await stack.destroy();
    await server.exec("rm", journal);
  });

  const loggingInWith =
    (credentials: object, opts?: CustomResourceOptions): PulumiFn =>
    async () => {
      const connection = { ...server.connection, privateKey: undefined, ...credentials };
      const variables = { FILE: one, TEXT: "text", JOURNAL: journal };
      new HostScript(
        "there",
        { host: { kind: "ssh", connection }, script: SCRIPT, variables },
        opts,
      );
    };

  it("probes with a passphrase, a password or an agent, and leaves no connection after the run", async () => {
    for (const credentials of [
      { privateKey: server.lockedKey, privateKeyPassword: password },
      { password },
      { agentSocketPath: server.agentSocket },
    ]) {
      const program = loggingInWith(credentials);
      await stack.up({ program });
      await unchanged({ stack }, { program });
    }
    await eventually(async () =>
      assert.equal(await server.exec("sh", "-c", `${ROOTS_LOGINS} || :`), ""),
    );
    await stack.destroy();
    await server.exec("rm", journal);
  });

  it("fails the preview for a rejected key after one attempt, unless a dependency may mend the login", async () => {
    const credentials = { privateKey: server.strangerKey };
    const attempts = async () =>
      (await server.log()).match(/authenticating user root/g)?.length ?? 0;
    const before = await attempts();
    await assert.rejects(
      stack.preview({ program: loggingInWith(credentials) }),
      /Permission denied/,
    );
    assert.equal(await attempts(), before + 1);
    const program: PulumiFn = () =>
      loggingInWith(credentials, { dependsOn: new local.Command("authorize") })();
    assert.match((await stack.preview({ program })).stdout, /warning: .*Permission denied/s);
  });

  it("refuses a truncated or wrapped key of a host or jump host in the preview", async () => {
    const { host: address, hostKey } = server.connection;
    const [type, key = ""] = String(hostKey).split(" ");
    const truncated = `${type} ${key.slice(0, -5)}`;
    const wrapped = `${type} ${key.slice(0, 40)} ${key.slice(40)}`;
    const direct = {
      kind: "ssh",
      connection: { ...server.connection, hostKey: truncated },
    } as const;
    const jump = { address, user: "root", port: 22, hostKey: wrapped };
    const behindJump = { kind: "ssh", connection: server.connection, jump } as const;
    const scriptOn = (host: Host) => new HostScript("there", { host, script: SCRIPT });
    for (const [declare, cause] of [
      [() => scriptOn(direct), /hostKey.* 63 /],
      [() => scriptOn(behindJump), /hostKey.* 40 /],
      [() => new RemoteEngine("engine", { host: direct }), /hostKey.* 63 /],
    ] as const)
      await assert.rejects(stack.preview({ program: async () => void declare() }), cause);
  });

  it("refuses an RSA host key before connecting", async () => {
    const connection = { ...server.connection, hostKey: server.rsaHostKey };
    const program: PulumiFn = async () => {
      const variables = { FILE: one, TEXT: "text", JOURNAL: journal };
      new HostScript("there", { host: { kind: "ssh", connection }, script: SCRIPT, variables });
    };
    assert.match(await failure(program), /host key: .*ssh-ed25519 .*"ssh-rsa/);
    assert.equal(await both("ls", journal), undefined);
  });
});
