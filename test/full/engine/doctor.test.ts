import assert from "node:assert/strict";
import { randomBytes, randomInt } from "node:crypto";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { delimiter, join } from "node:path";
import type { Finding } from "../../../components/internal/util/finding.ts";
import { run } from "../../../components/internal/util/run.ts";
import { fingerprint, runOrDiagnoseSsh } from "../../../lab/operate/doctor/access.ts";
import { inspectBetweenHosts } from "../../../lab/operate/doctor/between.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import { inspectPlannedHost } from "../../../lab/operate/doctor/host.ts";
import type { LabName } from "../../../stacks/labs/index.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { runOrUndefined, which } from "../../../toolchain/run.ts";
import { type Environment, makeEnvironment } from "../../support/environment/environment.ts";
import { type SshServer, startSshServer } from "../../support/hosts/sshServer.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

/**
 * Formats the findings whose level is not `ok` as `level id: what` lines. Skips the findings about
 * direct routing and stored keys, which have separate tests.
 */
const bad = (findings: readonly Finding[]) =>
  findings
    .filter(({ level, id }) => level !== "ok" && id !== "direct-routing" && id !== "stored-key")
    .map(({ level, id, what }) => `${level} ${id}: ${what}`);

const listener = async (greeting = ""): Promise<{ port: number; server: Server }> => {
  const server = createServer((socket) => socket.on("error", () => {}).write(greeting)).listen(
    0,
    "127.0.0.1",
  );
  await new Promise((resolve) => server.once("listening", resolve));
  // Unreference the server, so that a failed assertion does not leave the process running.
  server.unref();
  return { port: (server.address() as { port: number }).port, server };
};

describe("lab doctor on the workstation", function () {
  this.timeout(180_000);
  const subnet = `10.${randomInt(64, 128)}.${randomInt(256)}.0/24`;
  const work = scratchFolder();
  const path = process.env.PATH ?? "";
  let lab: Environment;

  before(async () => {
    lab = await makeEnvironment({ labs: ["ports", "links"] });
  });
  after(() => lab.remove());
  afterEach(() => {
    process.env.PATH = path;
    lab.settle({ labs: ["ports", "links"] });
  });

  const look = async () => bad(await runDoctor(lab.name, lab.env));
  /** Installs a shell script on PATH that shadows the real program of the same name. */
  const stand = (program: string, script: string) => {
    writeFileSync(join(work, program), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    process.env.PATH = `${work}${delimiter}${path}`;
  };

  it("reports no problem for a valid environment, before or after it is deployed", async () => {
    assert.deepEqual(await look(), []);
    lab.settle({ labs: ["ports"] });
    await lab.stack.up();
    assert.deepEqual(await look(), []);
  });

  it("warns about direct routing if and only if a LAN neighbour can reach a container that publishes its port on 127.0.0.1", async () => {
    lab.settle({ labs: ["ports"] });
    await lab.stack.up();
    const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    const web = await run("docker", ["inspect", "--format", format, `dockernet-${lab.name}-web`]);
    const name = uniqueName("near");
    const [host, neighbour] = [1, 2].map((number) => subnet.replace("0/24", String(number)));
    const connect = `ip netns add ${name}
      ip link add ${name} up type veth peer name eth0 netns ${name}
      ip address add ${host}/30 dev ${name}
      ip -n ${name} address add ${neighbour}/30 dev eth0
      ip -n ${name} link set eth0 up
      ip -n ${name} route add ${web} via ${host}
      ip netns exec ${name} ping -c 1 -w 10 ${host}`;
    try {
      await run("sh", ["-ec", connect]);
      const page = await runOrUndefined("ip", [
        "netns",
        "exec",
        name,
        "curl",
        "-fsS",
        "--noproxy",
        "*",
        "-m",
        "5",
        web,
      ]);
      const finding = (await runDoctor(lab.name, lab.env)).find(
        ({ id }) => id === "direct-routing",
      );
      assert.equal(finding?.level, page === undefined ? "ok" : "warning");
    } finally {
      await run("sh", ["-c", `ip link delete ${name}; ip netns delete ${name}`]);
    }
  });

  it("runs only read-only commands, and creates or modifies no file", async () => {
    const log = join(work, "calls");
    const rules = ["iptables", "iptables-nft-save", "iptables-legacy-save", "nft"];
    for (const program of ["docker", "ip", "modprobe", "ssh", "apt-get", ...rules]) {
      const noted = `printf "%s\\n" "$(echo "${program} $*" | tr "\\n" " ")" >>${log}`;
      stand(program, `${noted}\nexec ${which(program) ?? "false"} "$@"`);
    }
    // Ignore the settings files of other tests, which may be written while this test runs.
    const files = () =>
      run("sh", [
        "-c",
        `ls -l ~/.ssh 2>/dev/null
        find ${PROJECT}/stacks ${lab.env.PULUMI_BACKEND_URL?.slice(7)} -type f \\
          \\( ! -name 'Pulumi.test-*' -o -name 'Pulumi.${lab.name}.*' \\) -printf '%p %T@\\n'`,
      ]);
    const before = await files();
    await look();
    assert.equal(await files(), before);
    const calls = readFileSync(log, "utf8").trim().split("\n");
    const looks = [
      /^docker (info|(--)?version|ps|(image|network|volume) ls|(network|context) inspect|system dial-stdio) /,
      /^ip (-o )?-4 (address|route) show ?$/,
      /^ip -4 (-oneline (rule show|route show table all)|route get \S+) ?$/,
      /^iptables --version ?$/,
      /^iptables-(nft|legacy)-save --counters *$/,
      /^nft -j list ruleset ?$/,
      /^modprobe --dry-run --quiet \w+ ?$/,
    ];
    assert.deepEqual(
      calls.filter((call) => !looks.some((each) => each.test(call))),
      [],
    );
    assert.ok(calls.length > 5, calls.join());
  });

  it("names the process, network or route that holds a configured port or subnet, and the setting that changes the port", async () => {
    const { port, server } = await listener();
    const network = subnet;
    const routed = subnet.replace(/^10\.\d+/, "10.63");
    const name = uniqueName("dockernet-doctor");
    await run("docker", ["network", "create", "--subnet", network, name]);
    await run("ip", ["route", "add", routed, "dev", "lo"]);
    const lan = subnet.replace(/^10\.\d+/, "10.62");
    const bridge = uniqueName("br");
    await run("ip", ["link", "add", bridge, "type", "bridge"]);
    try {
      await run("ip", ["address", "add", lan.replace("0/24", "1/24"), "dev", bridge]);
      await run("ip", ["link", "set", bridge, "up"]);
      lab.settle({
        labs: ["ports", "links", "bridge"],
        ports: { port, subnet: network },
        links: { subnet: routed },
        bridge: { subnet: lan },
      });
      const findings = await runDoctor(lab.name, lab.env);
      const expected = [
        `port: .*127.0.0.1:${port} .* node \\(${process.pid}\\)`,
        `subnet: ${network} .* ${name} `,
        `subnet: ${routed} .* dev lo `,
        `subnet: ${lan} .* dev ${bridge} `,
      ];
      const found = bad(findings).join("\n");
      for (const each of expected) assert.match(found, new RegExp(`^problem ${each}`, "m"));
      assert.equal(bad(findings).length, expected.length, found);
      const [fix] = findings
        .filter(({ id, level }) => id === "port" && level === "problem")
        .map((each) => each.fix);
      assert.match(fix ?? "", new RegExp(`dockernet:ports .*stacks/Pulumi.${lab.name}.yaml`));
    } finally {
      server.close();
      await run("ip", ["route", "del", routed, "dev", "lo"]);
      await run("ip", ["link", "del", bridge]);
      await run("docker", ["network", "rm", name]);
    }
  });

  it("reports a timeout when `docker info` hangs", async () => {
    // The fake `docker info` sleeps for longer than this test's Mocha timeout.
    stand("docker", `case $1 in info) exec sleep 600 ;; *) exec ${which("docker")} "$@" ;; esac`);
    assert.match((await look()).join("\n"), /^problem engine: no engine answers: timeout$/m);
  });

  it("reports invalid YAML with its line number, in the same words as `npm start` and `npx pulumi`", async () => {
    const said = `stacks/Pulumi.${lab.name}.yaml:2: a tab; YAML is indented by spaces`;
    writeFileSync(
      join(PROJECT, "stacks", `Pulumi.${lab.name}.yaml`),
      "config:\n\tdockernet:labs: [ports]\n",
    );
    assert.deepEqual(await look(), [`problem settings: ${said}`]);
    for (const [command = "", ...args] of [
      ["npx", "pulumi", "preview", "-s", lab.name],
      ["npx", "pulumi", "up", `--stack=${lab.name}`],
      ["npm", "start", "--silent", "--", lab.name],
    ]) {
      const { stdout, stderr } = await run(command, args, { cwd: PROJECT, env: lab.env }).then(
        () => assert.fail(`${command} ${args.join(" ")} succeeded`),
        (error) => error,
      );
      assert.deepEqual(
        [stdout, stderr.trim()],
        ["", `error: ${said}`],
        `${command} ${args.join(" ")}`,
      );
    }
  });

  it("works for an environment that has no stack yet, and exits with 1 for a problem and 2 for an unknown environment", async () => {
    const command = (...args: string[]) => run("npx", ["lab", "doctor", ...args], { cwd: PROJECT });
    const known = JSON.parse(await command("basics", "--json").catch((error) => error.stdout));
    assert.ok(
      known.some(({ id, level }: Finding) => id === "engine" && level === "ok"),
      JSON.stringify(known),
    );
    await assert.rejects(command("vms"), {
      code: 1,
      stdout: /^PROBLEM {2}settings .*\n.*hosts\.0\.hostKey: .* known_hosts/,
    });
    await assert.rejects(command("nowhere"), {
      code: 2,
      stderr: /^error: .* nowhere .* basics/,
    });
  });

  it("reports a stale lock of an exited Pulumi process, and a missing passphrase file", async () => {
    const folder = join(
      lab.env.PULUMI_BACKEND_URL?.slice(7) ?? "",
      ".pulumi/locks/organization/dockernet",
      lab.name,
    );
    const lock = {
      pid: 2 ** 22 + 1,
      username: "ann",
      hostname: await run("hostname", []),
      timestamp: "2026-01-01T00:00:00Z",
    };
    await run("mkdir", ["-p", folder]);
    writeFileSync(join(folder, "lock.json"), JSON.stringify(lock));
    try {
      const env = {
        ...lab.env,
        PULUMI_CONFIG_PASSPHRASE: undefined,
        PULUMI_CONFIG_PASSPHRASE_FILE: "/nowhere",
      };
      const found = bad(await runDoctor(lab.name, env)).join("\n");
      assert.match(found, /^problem lock: .* 4194305 .*ann /m);
      assert.match(found, /^problem passphrase: .* \/nowhere\b/m);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});

describe("lab doctor on a user's hosts", function () {
  this.timeout(400_000);
  const work = scratchFolder();
  const names = [1, 2].map((number) => uniqueName(`dockernet-doctor-${number}`));
  const hosts: { server: SshServer; address: string; pid: string }[] = [];
  const keyFile = join(work, "key");

  before(async () => {
    for (const name of names) {
      const server = await startSshServer(
        name,
        mkdtempSync(join(work, "server-")),
        randomBytes(12).toString("hex"),
      );
      const format = "{{.NetworkSettings.IPAddress}} {{.State.Pid}}";
      const [address = "", pid = ""] = (
        await run("docker", ["inspect", "--format", format, name])
      ).split(" ");
      hosts.push({ server, address, pid });
    }
    writeFileSync(keyFile, hosts[0]?.server.connection.privateKey ?? "", { mode: 0o600 });
    // Authorize the first host's key on the second host, so that one key file opens both hosts.
    await atIndex(
      1,
      "sh",
      "-c",
      `echo '${await run("ssh-keygen", ["-y", "-f", keyFile])}' >>/root/.ssh/authorized_keys`,
    );
    for (const index of [0, 1]) await engine(index, "20.10.24");
  });
  after(async () => {
    for (const name of names) await runOrUndefined("docker", ["rm", "--force", name]);
  });

  const host = (index: number) => hosts[index] ?? assert.fail();
  const atIndex = (index: number, ...command: string[]) => host(index).server.exec(...command);
  /** Runs a command in a host's network namespace, so that the command affects only that host. */
  const net = (index: number, ...command: string[]) =>
    run("nsenter", ["-t", host(index).pid, "-n", ...command]);
  /** Installs a fake docker command on a host. The command reports the given engine version. */
  const engine = async (index: number, version: string) => {
    const info = `{"ServerVersion":"${version}","OSType":"linux","DockerRootDir":"/"}`;
    const script = `#!/bin/sh\ncase "$*" in *json*) echo 'engine ${info}';; version*) echo ${version};; *Swarm*) echo inactive;; esac\n`;
    await atIndex(
      index,
      "sh",
      "-c",
      `printf '%s' "$0" >/usr/local/bin/docker; chmod +x /usr/local/bin/docker`,
      script,
    );
  };
  const config = parseConfig({ project: "dockernet", stack: "doctor" }, { labs: '["overlay"]' });
  const accessTo = (index: number): HostAccess => {
    const { server, address } = host(index);
    const hostKey = server.connection.hostKey.trim();
    return { address, port: 22, user: "root", keyFile, hostKey, sudo: false };
  };
  const look = (
    index: number,
    change: Partial<HostAccess> = {},
    labs: readonly LabName[] = ["overlay"],
  ) => {
    const access = { ...accessTo(index), ...change };
    return inspectPlannedHost(
      config,
      { name: `node${index + 1}`, address: host(index).address, access, labs },
      { up: false },
    );
  };
  const refused = async (change: Partial<HostAccess>) =>
    bad((await look(0, change)).findings).join("\n");
  const file = (text: string, mode: number) => {
    const path = join(work, uniqueName("key"));
    writeFileSync(path, text);
    chmodSync(path, mode);
    return path;
  };

  it("changes no file, address, route or firewall rule on a host", async () => {
    // Skip /run/motd.dynamic, because every SSH login rewrites the message of the day.
    const files =
      "find / -xdev -path /run/motd.dynamic -prune -o -type f -newer /keys/user -printf '%p %T@ %m\\n' | sort; ls /root/.ssh";
    const network =
      "ip address; ip route; iptables-nft-save | grep -v '^[#:]'; cat /proc/net/ip_tables_names";
    const state = async () =>
      `${await atIndex(0, "sh", "-c", files)}\n${await net(0, "sh", "-c", network)}`.split("\n");
    const before = await state();
    await inspectBetweenHosts([await look(0), await look(1)], config);
    assert.deepEqual(await state(), before);
  });

  it("reports a distinct cause for each kind of failed SSH login, with at most one connection attempt", async () => {
    const { server, address } = host(0);
    const mute = await listener();
    const web = await listener("HTTP/1.1 400 Bad Request\r\n");
    const shut = await listener("Not allowed at this time\r\n");
    const local = { address: "127.0.0.1" };
    const key = server.connection.privateKey;
    const cases: readonly [Partial<HostAccess>, RegExp][] = [
      [{ ...local, port: 1 }, /^problem ssh: 127\.0\.0\.1:1: connection refused$/],
      [{ ...local, port: mute.port }, /^problem ssh: .*banner.* 3 s$/],
      [{ ...local, port: web.port }, /^problem ssh: .*"HTTP\/1\.1 400 Bad Request"$/],
      [{ ...local, port: shut.port }, /^problem ssh: .* for now: /],
      [{ keyFile: join(work, "none") }, /^problem ssh-key: .*not exist/],
      [{ keyFile: file(key, 0o644) }, /^problem ssh-key: .* 0644\b/],
      [{ keyFile: file(server.lockedKey, 0o600) }, /^problem ssh-key: .*passphrase$/],
      [{ keyFile: file("no key", 0o600) }, /^problem ssh-key: .*not a private key/],
      [
        { keyFile: file(server.strangerKey, 0o600) },
        new RegExp(`^problem ssh-key: root@${address} rejects the key `),
      ],
      [{ user: "nobody-here" }, /^problem ssh-key: nobody-here@\S+ rejects the key /],
    ];
    const dials = async () => (await server.log()).split("Connection from").length;
    for (const [change, expected] of cases) {
      const dialled = await dials();
      assert.match(await refused(change), expected);
      // Allow only one connection, because OpenSSH 9.8 and newer block a client address after a few
      // consecutive failed logins.
      assert.ok((await dials()) <= dialled + 1, JSON.stringify(change));
    }
    for (const { server: each } of [mute, web, shut]) each.close();
  });

  it("distinguishes a login shell that exits from a login that hangs, and blames sudo for neither", async () => {
    const forced = async (command: string) => {
      const own = join(work, uniqueName("key"));
      await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", own]);
      const line = `command="${command}" ${readFileSync(`${own}.pub`, "utf8")}`;
      await atIndex(0, "sh", "-c", 'echo "$0" >>/root/.ssh/authorized_keys', line);
      return refused({ keyFile: own, sudo: true });
    };
    assert.match(await forced("exit 3"), /^problem login-shell: .* 3 /);
    assert.match(await forced("sleep 30"), /^problem ssh: .* 20 s$/);
  });

  it("reports a failed script with the script's error, even if the error sounds like ssh's or sudo's", async () => {
    for (const error of [
      "cat: /etc/etcd: Permission denied",
      "cat: /etc/sudoers: No such file or directory",
      "curl: Connection reset by peer",
    ]) {
      const result = await runOrDiagnoseSsh(accessTo(0), `echo '${error}' >&2; false`);
      assert.ok("refused" in result);
      assert.equal(result.refused.id, "ssh");
      assert.ok(result.refused.what.endsWith(error), result.refused.what);
      assert.equal(result.failure, undefined);
    }
  });

  it("shows the actual and the configured fingerprint when the host key does not match", async () => {
    const { server } = host(0);
    const [theirs, ours] = [server.connection.hostKey, server.otherKey].map(fingerprint);
    const { address } = host(0);
    const said = await refused({ hostKey: server.otherKey.trim() });
    assert.ok(said.startsWith(`problem host-key: ${address} `), said);
    assert.deepEqual(said.match(/SHA256:[\w+/]+/g), [theirs, ours]);
    assert.doesNotMatch(said, /ssh-ed25519 /);
    assert.ok(
      (await atIndex(0, "ssh-keygen", "-lf", "/etc/ssh/ssh_host_ed25519_key.pub")).includes(
        theirs ?? "?",
      ),
    );
  });

  it('reports "timed out" when SSH packets are dropped, and "no route to host" when they are rejected', async () => {
    const rule = (verb: string, target: string[]) =>
      net(0, "iptables", verb, "INPUT", "-p", "tcp", "--dport", "22", "-j", ...target);
    for (const [target, expected] of [
      [["DROP"], /^problem ssh: \S+:22: connection timed out after 3 s$/],
      [
        ["REJECT", "--reject-with", "icmp-host-unreachable"],
        /^problem ssh: \S+:22: no route to host$/,
      ],
    ] as const) {
      await rule("-I", [...target]);
      try {
        assert.match(await refused({}), expected);
      } finally {
        await rule("-D", [...target]);
      }
    }
  });

  it("distinguishes a sudo that asks for a password, a non-root user without the sudo setting, and a missing sudo", async () => {
    const home =
      "useradd -m -s /bin/sh ann && cp -r /root/.ssh /home/ann/ && chown -R ann /home/ann";
    await atIndex(0, "sh", "-c", `${home} && echo 'ann ALL=(ALL) ALL' >/etc/sudoers.d/ann`);
    assert.match(await refused({ user: "ann", sudo: true }), /^problem sudo: .* ann .*password$/);
    await atIndex(0, "sh", "-c", "echo 'ann ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ann");
    assert.doesNotMatch(await refused({ user: "ann", sudo: true }), /sudo|root/);
    assert.match(await refused({ user: "ann" }), /^problem root: .* ann\b/m);
    await atIndex(0, "mv", "/usr/bin/sudo", "/usr/bin/sudo.gone");
    assert.match(
      await refused({ user: "ann", sudo: true }),
      /^problem sudo: sudo is not installed$/,
    );
    await atIndex(0, "mv", "/usr/bin/sudo.gone", "/usr/bin/sudo");
  });

  it("reports missing systemd, an unsupported engine and another cluster's data with the messages that `up` would print", async () => {
    await engine(0, "28.2.2");
    await atIndex(
      0,
      "sh",
      "-c",
      "mkdir -p /var/lib/dockernet-etcd-node1; echo other >/var/lib/dockernet-etcd-node1/token",
    );
    const said = bad((await look(0)).findings).join("\n");
    await atIndex(0, "rm", "-r", "/var/lib/dockernet-etcd-node1");
    await engine(0, "20.10.24");
    for (const expected of [
      /^problem overlay-supervisor: .* node1: .*systemd$/m,
      /^problem overlay-engine: .* 28\.2\.2\b.* 23\.0.* etcd and swarm/m,
      /^problem overlay-data: .*\bcluster other\b/m,
    ]) {
      assert.match(said, expected);
    }
    assert.doesNotMatch(said, /overlay-package/);
  });

  it("reports blocked peer ports, a small MTU, a duplicate hostname and clock skew between two hosts", async () => {
    const both = async () => Promise.all([look(0), look(1)]);
    const whole = bad(await inspectBetweenHosts(await both(), config));
    assert.deepEqual(whole, [], whole.join("\n"));

    await net(1, "iptables", "-I", "INPUT", "-p", "tcp", "--dport", "2380", "-j", "DROP");
    await net(1, "iptables", "-I", "INPUT", "-p", "udp", "--dport", "4789", "-j", "DROP");
    await net(1, "ip", "link", "set", "dev", "eth0", "mtu", "1400");
    const date = "#!/bin/sh\\nexec /usr/bin/date -d '60 seconds ago' \"$@\"\\n";
    const hostname = `#!/bin/sh\\necho ${await atIndex(0, "hostname")}\\n`;
    for (const [program, script] of Object.entries({ date, hostname })) {
      await atIndex(
        1,
        "sh",
        "-c",
        `printf "%b" "$1" >"$0"; chmod +x "$0"`,
        `/usr/local/bin/${program}`,
        script,
      );
    }
    const broken = bad(await inspectBetweenHosts(await both(), config));
    for (const expected of [
      /^problem hostname: .* node1$/m,
      /^warning clock: .* (5\d|60) s behind/m,
      /^warning mtu: .* node[12] is 1400\b/m,
      /^problem peer-port: tcp\/2380 .*node2\b.* silent/m,
      /^warning peer-port: udp\/4789 of node2, for VXLAN, is silent/m,
    ]) {
      assert.match(broken.join("\n"), expected);
    }
  });
});
