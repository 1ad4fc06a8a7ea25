import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { dialLimits } from "../../../../components/host/access/dialLimits.ts";
import { type Host, HostScript, type SshHost } from "../../../../components/host/HostScript.ts";
import { RemoteEngine } from "../../../../components/host/RemoteEngine.ts";
import { SshKey } from "../../../../components/host/SshKey.ts";
import { withVerbs } from "../../../../components/host/script/verbs.ts";
import { assignments, readScript } from "../../../../components/internal/shell/scriptText.ts";
import { PracticeNode } from "../../../../components/practice/PracticeNode.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  settled,
} from "../../../support/stacks/registered.ts";
import { recordRequests } from "../../../support/stacks/requests.ts";
import { scratchFolder } from "../../../support/workshop.ts";
import { fakePrograms } from "../../fakes.ts";

type Inputs = Record<string, unknown>;
/** A Pulumi secret as the mocks receive it: an object that wraps the plain value. */
type Secret = { readonly value: Inputs };

const LOCAL = "command:local:Command";
const REMOTE = "command:remote:Command";
const SCRIPT = new URL("../../../support/hosts/file.sh", import.meta.url);
const LABELS = { "dockernet.stack": "practice" };
const CONNECTION = { host: "10.0.0.9", hostKey: "ssh-ed25519 AAAAhost a comment", privateKey: "k" };
const JUMP = {
  address: "bastion",
  user: "ann",
  port: 2222,
  hostKey: "ssh-ed25519 AAAAjump",
  privateKey: "the jump host's",
  keyFile: "/keys/jump",
};

describe("practice nodes and other SSH hosts", () => {
  let seen: Registered[];
  beforeEach(async () => {
    seen = await recordResources();
  });

  const node = (address = "10.0.0.11") =>
    new PracticeNode("node1", {
      containerName: "docker-node1",
      hostname: "docker-node1",
      image: "sha256:1",
      network: "lan",
      address,
      volumeName: "docker-node1-docker",
      userKey: new SshKey("user-key", { file: "/keys/id_ed25519" }),
      labels: LABELS,
    });

  it("PracticeNode is a container without privileged mode, and with three additional capabilities", async () => {
    const made = node();
    await settled(seen);
    const container = inputsOf(seen, "docker:index/container:Container", "node1");
    assert.equal("privileged" in container, false);
    assert.deepEqual(container.capabilities, {
      adds: ["CAP_NET_ADMIN", "CAP_SYS_ADMIN", "CAP_SYS_PTRACE"],
    });
    assert.deepEqual(container.networksAdvanced, [
      { name: "lan", ipv4Address: "10.0.0.11", aliases: ["docker-node1"] },
    ]);
    assert.deepEqual(container.volumes, [
      { volumeName: "docker-node1-docker", containerPath: "/var/lib/docker" },
    ]);
    const { kind, resource, sudo } = made.host;
    assert.deepEqual(
      [kind, resource instanceof pulumi.CustomResource, sudo],
      ["ssh", true, undefined],
    );
    assert.deepEqual([made.userHost.connection.user, made.userHost.sudo], ["lab", true]);
  });

  it("PracticeNode ignores changes to its container's image and to its volume's labels", async () => {
    const requests = recordRequests();
    node();
    await settled(seen);
    const ignored = (type: string) =>
      requests
        .find((each) => each.getType() === type && each.getName() === "node1")
        ?.getIgnorechangesList();
    assert.ok(ignored("docker:index/container:Container")?.includes("image"));
    assert.deepEqual(ignored("docker:index/volume:Volume"), ["labels"]);
  });

  it("PracticeNode waits up to 60 s for its container, with a script tied to the container's id", async () => {
    node();
    await settled(seen);
    const { stdin, create } = inputsOf(seen, LOCAL, "node1");
    assert.match(String(stdin), /^ID='node1-id'$/m);
    assert.match(String(stdin), /^WITHIN='60'$/m);
    assert.equal(create, "timeout -k 30 75 sh -s -- up");
  });

  it("SshKey keeps its output out of the log, and writes a file only on request", async () => {
    new SshKey("key", {});
    await settled(seen);
    assert.deepEqual(
      seen.map(({ type }) => type),
      ["dockernet:index:SshKey", LOCAL],
    );
    assert.equal(inputsOf(seen, LOCAL, "key").logging, "none");
  });

  it("SshKey never touches a file that it did not write, and removes its own file and new folders", () => {
    const work = scratchFolder();
    const text = withVerbs(
      readScript(new URL("../../../../components/host/key/file.sh", import.meta.url)),
    );
    const run = (verb: string, FILE: string, KEY: string, PULUMI_COMMAND_STDOUT = "") => {
      const input = `${assignments({ FILE, KEY })}\n${text}`;
      return spawnSync("sh", ["-s", "--", verb], {
        input,
        encoding: "utf8",
        env: { ...process.env, PULUMI_COMMAND_STDOUT },
      });
    };
    const theirs = join(work, "id_ed25519");
    const own = join(work, "new", "keys", "id");
    writeFileSync(theirs, "theirs");
    assert.match(run("up", theirs, "ours").stderr, /id_ed25519: it exists already/);
    assert.equal(run("down", theirs, "ours").status, 0);
    assert.equal(readFileSync(theirs, "utf8"), "theirs");
    const made = run("up", own, "one").stdout;
    const changed = run("update", own, "two", made).stdout;
    assert.equal(readFileSync(own, "utf8"), "two");
    assert.equal(run("down", own, "two", changed).status, 0);
    assert.deepEqual(readdirSync(work), ["id_ed25519"]);
  });

  const script = (host: Host) =>
    new HostScript("s", { host, script: SCRIPT, variables: { FILE: "f" }, identity: ["FILE"] });
  const ssh = (more: Partial<SshHost> = {}): SshHost => ({
    kind: "ssh",
    connection: CONNECTION,
    ...more,
  });

  it("HostScript runs timeout inside sudo, so that timeout is allowed to kill root's process", async () => {
    script(ssh({ sudo: true }));
    await settled(seen);
    const { create, update, delete: down } = inputsOf(seen, REMOTE, "s");
    assert.deepEqual(
      [create, update, down],
      ["up", "update", "down"].map((verb) => `sudo -n timeout -k 30 300 sh -s -- ${verb}`),
    );
  });

  it("HostScript limits SSH connection attempts by default to 4 failures and 3 s per attempt", async () => {
    script(ssh());
    await settled(seen);
    const { dialErrorLimit, perDialTimeout } = (
      inputsOf(seen, REMOTE, "s") as { connection: Secret }
    ).connection.value;
    assert.deepEqual([dialErrorLimit, perDialTimeout], [4, 3]);
  });

  it("HostScript uses a jump host only if given, with a pinned key and separate dial limits", async () => {
    script(ssh({ jump: JUMP, bootSec: 60 }));
    await settled(seen);
    const { proxy, ...connection } = (inputsOf(seen, REMOTE, "s") as { connection: Secret })
      .connection.value;
    const { address: host, keyFile: _, ...rest } = JUMP;
    assert.deepEqual(proxy, { dialErrorLimit: 4, perDialTimeout: 3, host, ...rest });
    assert.ok(Number(connection.dialErrorLimit) > 4);
    seen = await recordResources();
    script(ssh());
    await settled(seen);
    assert.equal(
      "proxy" in (inputsOf(seen, REMOTE, "s") as { connection: Secret }).connection.value,
      false,
    );
  });

  it("HostScript without a private key relies on the SSH agent, and records no key or agent socket", async () => {
    const { privateKey: _, ...connection } = CONNECTION;
    const { privateKey: __, keyFile: ___, ...jump } = JUMP;
    script({ kind: "ssh", connection, jump });
    await settled(seen);
    const inputs = (inputsOf(seen, REMOTE, "s") as { connection: Secret }).connection.value;
    assert.doesNotMatch(JSON.stringify(inputs), /privateKey|agentSocketPath/);
  });

  it("HostScript declares no commands for a host marked gone, so that no connection is opened", async () => {
    script(ssh({ gone: true }));
    await settled(seen);
    assert.deepEqual(Object.keys(inputsOf(seen, REMOTE, "s")), ["connection"]);
  });

  it("dialLimits allows retries for at least bootSec, and at most five seconds longer", () => {
    for (const bootSec of [0, 1, 10, 60, 300]) {
      const { dialErrorLimit } = dialLimits(bootSec);
      const pauses = Array.from({ length: dialErrorLimit }, (_, i) => Math.min(0.1 * 1.5 ** i, 5));
      const refused = pauses.reduce((sum, pause) => sum + pause, 0);
      assert.ok(refused >= bootSec && refused <= bootSec + 5, `${bootSec}: ${refused}`);
    }
  });

  it("RemoteEngine reaches an engine through a jump host, and puts no private key in the ssh options", async () => {
    new RemoteEngine("engine", { host: ssh({ jump: JUMP, keyFile: "/keys/id" }) });
    await settled(seen);
    const { sshOpts, host } = inputsOf(seen, "pulumi:providers:docker", "engine");
    assert.equal(host, "ssh://root@10.0.0.9:22");
    const command =
      (JSON.parse(String(sshOpts)) as string[]).find((each) => each.startsWith("ProxyCommand=")) ??
      "";
    assert.match(
      command,
      /^ProxyCommand='ssh' '-W' '\[%h\]:%p' .*'-i' '\/keys\/jump' .*'-l' 'ann' '-p' '2222' '--' 'bastion'$/,
    );
    assert.match(command, /'KnownHostsCommand=\/usr\/bin\/env echo %%H ssh-ed25519 AAAAjump'/);
    assert.equal(String(sshOpts).includes(JUMP.privateKey), false);
  });

  it("RemoteEngine pins the host key, ignores the user's ssh config, and has a control socket per key", async () => {
    const engine = (name: string, hostKey: string) =>
      new RemoteEngine(name, {
        host: {
          kind: "ssh",
          connection: { ...CONNECTION, port: 2222, hostKey },
          keyFile: "/keys/id",
        },
      });
    engine("one", CONNECTION.hostKey);
    engine("two", "ssh-ed25519 AAAAother");
    await settled(seen);
    const [one, two] = ["one", "two"].map((name) =>
      inputsOf(seen, "pulumi:providers:docker", name),
    ) as [Inputs, Inputs];
    assert.equal(one.host, "ssh://root@10.0.0.9:2222");
    const options = JSON.parse(String(one.sshOpts)) as string[];
    assert.deepEqual(options.slice(0, 4), ["-F", "/dev/null", "-i", "/keys/id"]);
    assert.ok(options.includes("KnownHostsCommand=/usr/bin/env echo %H ssh-ed25519 AAAAhost"));
    const socket = (each: Inputs) =>
      /ControlPath=[^"]*/.exec(JSON.stringify(each.sshOpts))?.[0] ?? "";
    assert.match(socket(one), /^ControlPath=~\/\.dockernet-[0-9a-f]{12}/);
    assert.notEqual(socket(one), socket(two));
  });

  it("the wait for a node times out if the SSH login hangs, as when the host vanishes", () => {
    const { program, PATH } = fakePrograms();
    program("ssh", "exec sleep 20");
    const script = readScript(
      new URL("../../../../components/practice/node/answers.sh", import.meta.url),
    );
    const access = {
      NODE: "node1",
      ADDRESS: "10.0.0.11",
      HOST_KEY: "ssh-ed25519 AAAA",
      KEY_FILE: "/keys/id",
    };
    const { status, stderr } = spawnSync("sh", ["-s"], {
      input: `${assignments(access)}\n${script}\nended() { false; }; last_lines() { :; }; await_engine 1 20\n`,
      encoding: "utf8",
      env: { PATH },
      timeout: 10_000,
    });
    assert.equal(status, 1);
    assert.match(stderr, /^node node1 .* 1 s \(SSH .* 1 s\)/);
  });
});
