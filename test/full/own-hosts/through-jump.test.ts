import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { explain } from "../../../lab/commands/explain/explain.ts";
import { readBackup } from "../../../lab/etcd/readBackup.ts";
import { runOverSsh } from "../../../lab/hosts/overSsh.ts";
import { readSshBanner } from "../../../lab/hosts/sshBanner.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import { inspectPlannedHost } from "../../../lab/operate/doctor/host.ts";
import { findLeftovers } from "../../../lab/operate/orphans/survey.ts";
import { inspect } from "../../../lab/verify/inspect/inspect.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { listOf, naming } from "../../support/assertions.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { IMAGES, NAMES, sharedHosts, shop, TRACES } from "../../support/hosts/ownHosts.ts";
import { containerOf, type PracticeNodes } from "../../support/hosts/practiceNodes.ts";
import { type SshServer, startSshServer } from "../../support/hosts/sshServer.ts";
import { unchanged } from "../../support/stacks/previews.ts";

// Test files run in the order of their names. This file cuts the workstation off from the shared
// hosts, so this file must sort last in its folder.
describe("an environment on hosts behind a jump host, with one host's key only in an SSH agent", function () {
  this.timeout(300_000);
  const { name, subnet, work, keyFile } = shop;
  const bastion = `${name}-bastion`;
  /**
   * The path of the jump host's key. The path has characters that ssh and every shell must quote
   * correctly.
   */
  const jumpKey = join(work, "the bastion's 100% %h", "key");
  const known = join(work, "known hosts");
  const socket = join(work, "agent");
  const names = [NAMES[0], NAMES[1]] as const;
  const addresses = [11, 12].map((place) => hostAddress(subnet, place)) as [string, string];
  let agent: ChildProcess;
  let nodes: PracticeNodes;
  let server: SshServer;
  let lab: Environment;
  let hosts: Record<string, unknown>[];
  let clean: string[];

  const onNode = (number: number, script: string) =>
    run("docker", ["exec", containerOf(name, number), "sh", "-c", script]);
  const traces = () => nodes.onEach(`${TRACES}; ${IMAGES}`);
  const settle = () => lab.settle({ labs: ["overlay"], hosts, hostImages: { copy: true } });

  before(async () => {
    agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: ["ignore", "pipe", "ignore"] });
    await once(agent.stdout ?? assert.fail(), "data");
    process.env.SSH_AUTH_SOCK = socket;
    await Promise.all([
      sharedHosts().then((made) => {
        nodes = made;
      }),
      startSshServer(
        bastion,
        mkdtempSync(join(work, "server-")),
        randomBytes(12).toString("hex"),
      ).then((started) => {
        server = started;
      }),
    ]);
    await run("docker", ["network", "connect", name, bastion]);
    // Remove the workstation's address from the hosts' LAN, so that only the jump host can reach
    // the hosts.
    const bridge = `br-${(await run("docker", ["network", "inspect", "--format", "{{.Id}}", name])).slice(0, 12)}`;
    const tool = [
      "run",
      "--rm",
      "--network",
      "host",
      "--cap-add",
      "NET_ADMIN",
      "dockernet-test/sshd",
    ];
    await run("docker", [...tool, "ip", "address", "flush", "dev", bridge]);
    clean = await traces();

    const { host: address, port, privateKey, hostKey } = server.connection;
    mkdirSync(join(jumpKey, ".."));
    writeFileSync(jumpKey, privateKey, { mode: 0o600 });
    writeFileSync(known, `[${address}]:${port} ${hostKey}`);
    await run("ssh-add", ["-q", jumpKey, keyFile]);
    const sshConfig = join(work, "ssh-config");
    const path = (file: string) => `"${file.replaceAll("%", "%%")}"`;
    const there = [
      `HostName ${addresses[0]}`,
      "User lab",
      `IdentityFile ${keyFile}`,
      "ProxyJump bastion",
    ];
    const jump = [
      `HostName ${address}`,
      `Port ${port}`,
      "User root",
      `IdentityFile ${path(jumpKey)}`,
      `UserKnownHostsFile ${path(known)}`,
    ];
    writeFileSync(
      sshConfig,
      `Host ${names[0]}\n  ${there.join("\n  ")}\nHost bastion\n  ${jump.join("\n  ")}\n`,
    );
    hosts = [
      { name: names[0], address: addresses[0], hostKey: nodes.hostKeys[0], sshConfig, sudo: true },
      {
        name: names[1],
        address: addresses[1],
        hostKey: nodes.hostKeys[1],
        user: "lab",
        jump: { address, port, user: "root", hostKey: hostKey.trim() },
        sudo: true,
      },
    ];
    lab = await makeEnvironment();
    settle();
  });
  after(async () => {
    try {
      await lab.remove();
    } finally {
      await runOrUndefined("docker", ["rm", "--force", bastion]);
      delete process.env.SSH_AUTH_SOCK;
      agent.kill();
    }
  });

  it("has hosts whose SSH port responds to the jump host but not to the workstation", async () => {
    for (const address of addresses) {
      assert.notEqual((await readSshBanner(address, 22, 3)).kind, "banner");
      assert.match(await server.exec("ssh-keyscan", "-t", "ed25519", address), /ssh-ed25519/);
    }
  });

  it("refuses a jump host whose host key differs from the pinned key, and leaves the hosts unchanged", async () => {
    const jump = { ...(hosts[1]?.jump as object), hostKey: server.otherKey.trim() };
    lab.settle({
      labs: ["namespaces"],
      namespaces: { host: names[1] },
      hosts: [hosts[0], { ...hosts[1], jump }],
    });
    await assert.rejects(lab.stack.up(), naming("docker-node2", "jump host", "hostKey"));
    settle();
    await lab.stack.destroy();
    assert.deepEqual(await traces(), clean);
  });

  it("deploys, passes its checks, and then previews no changes", async () => {
    await lab.stack.up();
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.length, 21);
    await unchanged(lab);
  });

  it("keeps private keys out of its outputs, and the agent's socket and keys out of the Pulumi state", async () => {
    const state = await run("pulumi", ["stack", "export", "--show-secrets", "--stack", lab.name], {
      env: lab.env,
    });
    assert.equal(state.includes(socket), false);
    const { resources } = JSON.parse(state).deployment as {
      resources: { urn: string; inputs?: { connection?: unknown } }[];
    };
    const ofNode2 = resources.filter(
      ({ urn, inputs }) => urn.endsWith(`@${names[1]}`) && inputs?.connection,
    );
    assert.ok(ofNode2.length > 3);
    const connections = ofNode2.map(({ inputs }) => inputs?.connection);
    assert.equal(JSON.stringify(connections).includes("PRIVATE KEY"), false);
    const { hosts: access } = await lab.outputs();
    assert.equal(JSON.stringify(access).includes("PRIVATE KEY"), false);
    assert.deepEqual(
      [access[names[0]]?.jump?.keyFile, access[names[1]]?.jump?.keyFile],
      [jumpKey, undefined],
    );
  });

  it("passes `lab doctor`, and supports inspect, explain and sweep through the jump host", async () => {
    const findings = await runDoctor(lab.name, lab.env);
    assert.deepEqual(
      findings.filter(({ level }) => level === "problem"),
      [],
    );
    const through = findings.filter(({ what }) => /login.* jump host 127\.0\.0\.1$/.test(what));
    assert.deepEqual(
      through.map(({ on }) => on),
      names,
    );
    const outputs = await lab.outputs();
    const logins = async () => (await server.log()).match(/Accepted publickey/g)?.length ?? 0;
    const before = await logins();
    const found = await inspect(lab.name, outputs);
    const seen = found.map(({ host, containers }) => [host, containers.map((each) => each.name)]);
    assert.deepEqual(seen.slice(1), [
      [names[0], ["outsider", "test12"].map(lab.named)],
      [names[1], [lab.named("test13")]],
    ]);
    // Allow only one connection per host, because sshd rejects too many simultaneous connections.
    assert.ok((await logins()) - before <= 2);
    assert.match((await explain(lab.name, outputs, "test13")).text, /^Fault: +none found$/m);
    assert.deepEqual(await findLeftovers(lab.name, lab.env), []);
  });

  it("takes a backup through the jump host, with sudo and TLS", async () => {
    const file = join(work, "etcd.tar");
    const { code, stderr } = await labCommand(lab, "backup", file);
    assert.equal(code, 0, stderr);
    const keys = await listOf((await readBackup(file)).keys());
    assert.ok(keys.some(({ key }) => key === btoa("dockernet/token")));
  });

  it("reports in `lab doctor` whether the jump host or the target host caused an SSH failure, and why", async () => {
    const access = (await lab.outputs()).hosts[names[1]] ?? assert.fail();
    const jump = access.jump ?? assert.fail();
    const config = parseConfig({ project: "dockernet", stack: "doctor" }, {});
    const problem = async (change: Partial<HostAccess>) => {
      const host = {
        name: names[1],
        address: addresses[1],
        access: { ...access, ...change },
        labs: [],
      };
      const { findings } = await inspectPlannedHost(config, host, { up: true });
      return findings.map(({ id, level, what }) => `${level} ${id}: ${what}`).join("\n");
    };
    const stranger = join(work, "stranger");
    writeFileSync(stranger, server.strangerKey, { mode: 0o600 });
    const hostKey = server.otherKey.trim();
    const there = `through jump host 127\\.0\\.0\\.1, ${addresses[1]}`;
    const other = "shows the host key SHA256:\\S+, and the";
    for (const [change, expected] of [
      [{ jump: { ...jump, port: 1 } }, "ssh: jump host 127\\.0\\.0\\.1:1: connection refused$"],
      [
        { jump: { ...jump, keyFile: stranger } },
        "ssh-key: jump host root@127\\.0\\.0\\.1 rejects the key \\S+stranger$",
      ],
      [{ jump: { ...jump, hostKey } }, `host-key: jump host 127\\.0\\.0\\.1 ${other}`],
      [{ port: 1 }, `ssh: ${there}:1: connection refused$`],
      [{ user: "mallory" }, `ssh-key: mallory@${addresses[1]} rejects every key of the ssh agent$`],
      [{ hostKey }, `host-key: ${addresses[1]} ${other}`],
    ] as const) {
      assert.match(await problem(change), new RegExp(`^problem ${expected}`));
    }
    const drop = (verb: string) => onNode(2, `iptables ${verb} INPUT -p tcp --dport 22 -j DROP`);
    await drop("-I");
    assert.match(
      await problem({}),
      new RegExp(`^problem ssh: ${there}:22: connection timed out after 3 s$`),
    );
    await drop("-D");
    await assert.rejects(runOverSsh({ ...access, jump: { ...jump, port: 1 } }, "true"), {
      message: new RegExp(`^jump host 127.0.0.1 .* ${addresses[1]}:22.* npx lab doctor`),
    });
  });

  async function moves(number: number, keepsOld: boolean) {
    settle();
    await lab.stack.up();
    const etcdctl = (number: number, command: string) =>
      onNode(
        number,
        `cd /etc/dockernet-etcd-${lab.named(`docker-node${number}`)}/now
         ETCDCTL_API=3 etcdctl --endpoints https://127.0.0.1:2379 --cacert ca.pem --cert cert.pem --key key.pem ${command}`,
      );
    await etcdctl(1, "put kept yes");
    const address = hostAddress(subnet, number);
    await onNode(
      2,
      `gateway=$(ip route show default | cut -d ' ' -f 3)
       ip address flush dev eth0; ip address add ${address}/24 dev eth0; ip route add default via "$gateway"
       ${keepsOld ? `ip address add ${hosts[1]?.address}/24 dev eth0` : ""}`,
    );
    hosts[1] = { ...hosts[1], address };
    settle();
    await run(process.execPath, ["lab/start.ts", lab.name], { env: lab.env, cwd: PROJECT });
    assert.deepEqual(failures(await lab.verify()), []);
    assert.equal(await etcdctl(2, "get --print-value-only kept"), "yes");
  }

  it("keeps the etcd cluster and its data when a host's address changes", () =>
    moves(21, false)).timeout(600_000);

  it("keeps the overlay working when a host gets a new address while its engine still gossips on the old address", () =>
    moves(22, true)).timeout(600_000);

  it("leaves no trace on the hosts after a destroy", async () => {
    await lab.stack.destroy();
    assert.deepEqual(await traces(), clean);
  });
});
