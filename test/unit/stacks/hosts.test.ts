import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { isHostKey } from "../../../components/internal/shell/sshOptions.ts";
import { InferredHostRecord } from "../../../stacks/compat/inferredHosts.ts";
import { knownHostKey } from "../../../stacks/settings/hostKeys.ts";
import type { HostRecord } from "../../../stacks/settings/hostRecord.ts";
import { accessToOwnHost, type OwnHost, ownHost } from "../../../stacks/settings/hosts.ts";
import { knownHosts, nodesProblem } from "../../../stacks/settings/knownHosts.ts";
import type { HostSettings } from "../../../stacks/values/fields.ts";
import { naming } from "../../support/assertions.ts";
import { HOST_KEY } from "../../support/hosts/hostKey.ts";
import { withAgent } from "../../support/hosts/sshAgent.ts";
import { scratchFolder } from "../../support/workshop.ts";

const SETTINGS = {
  name: "a",
  address: "10.0.0.1",
  hostKey: HOST_KEY,
  sudo: false,
  slowness: 1,
  gone: false,
};

describe("ownHost, which resolves the SSH login of a user's host", () => {
  const folder = scratchFolder();

  const host = (keyFile: string) => ownHost({ ...SETTINGS, keyFile });
  const makeKey = (name: string, ...options: string[]) => {
    const file = join(folder, name);
    execFileSync("ssh-keygen", ["-q", "-f", file, ...options]);
    return file;
  };
  const openKey = (name: string) => makeKey(name, "-t", "ed25519", "-N", "");
  const lockedKey = (name: string) => makeKey(name, "-t", "ed25519", "-N", "a passphrase");
  /** Writes an ssh_config(5) file with the given lines and returns the file's path. */
  const configFile = (...lines: string[]) => {
    const file = join(folder, "config");
    writeFileSync(file, [...lines, ""].join("\n"));
    return file;
  };
  /** Resolves a host whose entry in the `sshConfig` file has the given lines. */
  const configured = (...lines: string[]) =>
    ownHost({ ...SETTINGS, sshConfig: configFile("Host a", ...lines.map((line) => `  ${line}`)) });

  it("logs in to the address unless sshConfig has a HostName", () => {
    const keyFile = openKey("for-address");
    const loginWith = (...lines: string[]) =>
      ownHost({ ...SETTINGS, keyFile, sshConfig: configFile("Host *", ...lines) }).ssh;
    const { address, user } = loginWith("User admin");
    assert.deepEqual([address, user], [SETTINGS.address, "admin"]);
    for (const name of ["a", "%h"]) assert.equal(loginWith(`HostName ${name}`).address, "a");
  });

  it("logs in to sshAddress in spite of a HostName, and keeps address for the other hosts", () => {
    const sshConfig = configFile("Host a", "HostName other");
    const keyFile = openKey("for-nat");
    const { address, ssh } = ownHost({ ...SETTINGS, keyFile, sshConfig, sshAddress: "vm.example" });
    assert.deepEqual([address, ssh.address], [SETTINGS.address, "vm.example"]);
  });

  it("reads an omitted hostKey from known_hosts, and refuses a host not listed there", () => {
    const keyFile = openKey("for-known");
    const hostKey = readFileSync(`${keyFile}.pub`, "utf8").split(" ").slice(0, 2).join(" ");
    const known = join(folder, "known");
    writeFileSync(known, `10.0.0.1 ${hostKey}\n`);
    const sshConfig = configFile("Host a", "  HostName 10.0.0.1", `  UserKnownHostsFile ${known}`);
    const settings = { ...SETTINGS, hostKey: undefined, keyFile, sshConfig };
    assert.equal(ownHost(settings).hostKey, hostKey);
    assert.throws(() => ownHost({ ...settings, port: 2222 }), naming("hostKey", "[10.0.0.1]:2222"));
  });

  for (const [what, options] of [
    ["OpenSSH's format", ["-t", "ed25519"]],
    ["PEM", ["-t", "ecdsa", "-m", "PEM"]],
    ["PKCS#8", ["-t", "ecdsa", "-m", "PKCS8"]],
  ] as const) {
    it(`reads a private key in ${what}, but refuses a key that has a passphrase`, () => {
      assert.match(
        host(makeKey(`${options.at(-1)}-open`, ...options, "-N", "")).privateKey ?? "",
        /PRIVATE KEY/,
      );
      const locked = makeKey(`${options.at(-1)}-locked`, ...options, "-N", "a passphrase");
      assert.throws(
        () => host(locked),
        naming(`keyFile: ${locked}`, "passphrase", `ssh-add ${locked}`),
      );
    });
  }

  it("reads the login from sshConfig, and refuses options that Pulumi cannot use", () => {
    const key = openKey("configured");
    const file = `IdentityFile ${key}`;
    assert.deepEqual(
      configured(file, "HostName 10.0.0.2", "User ann", "Port 2222", "ProxyCommand none").ssh,
      {
        address: "10.0.0.2",
        user: "ann",
        port: 2222,
        keyFile: key,
      },
    );
    for (const way of ["ProxyCommand nc %h %p", "BindAddress 10.9.9.9", "BindInterface eth7"]) {
      assert.throws(() => configured(file, way), naming("sshConfig: a ", way));
    }
    for (const proof of ["CertificateFile /keys/cert", "PKCS11Provider /lib/token.so"]) {
      assert.throws(() => configured(file, proof), naming("sshConfig: a ", proof));
    }
  });

  it("expands %h, %r and %% in an IdentityFile path as ssh does", () => {
    mkdirSync(join(folder, "a 100% b", "10.0.0.2"), { recursive: true });
    const file = openKey("a 100% b/10.0.0.2/ann");
    const line = `IdentityFile "${folder}/a 100%% b/%h/%r"`;
    assert.equal(configured("HostName 10.0.0.2", "User ann", line).ssh.keyFile, file);
  });

  it("refuses a public key as keyFile, and names the private key's file", () => {
    const key = openKey("pair");
    assert.throws(() => host(`${key}.pub`), naming(`keyFile: ${key}.pub`, "public", ` ${key}`));
  });

  it("refuses a key file that other users can read, and suggests chmod 600", () => {
    const file = openKey("others");
    chmodSync(file, 0o644);
    assert.throws(() => host(file), naming(`keyFile: ${file}`, "0644", `chmod 600 ${file}`));
    assert.throws(
      () => configured(`IdentityFile ${file}`),
      naming(`keyFile: ${file}`, "0644", `chmod 600 ${file}`),
    );
  });

  describe("with an SSH agent", () => {
    const none = /Could not open a connection to your authentication agent/;

    it("uses the agent if no usable private key file is configured", async () => {
      const locked = lockedKey("agent-locked");
      const own = ["id_rsa", "id_ecdsa", "id_ed25519"].map((name) => join(homedir(), ".ssh", name));
      await withAgent([openKey("agent-key")], () => {
        const all = [
          ownHost(SETTINGS),
          configured(`IdentityFile ${locked}`),
          configured(`IdentityFile ${locked}.pub`),
          configured(`IdentityFile ${join(folder, "absent")}`, "IdentityAgent SSH_AUTH_SOCK"),
          ...(own.some((file) => existsSync(file)) ? [] : [configured("User ann")]),
        ];
        for (const { ssh, ...rest } of all) {
          assert.equal("keyFile" in ssh || "privateKey" in rest, false);
          assert.equal(
            JSON.stringify([ssh, rest]).includes("agent"),
            false,
            "the socket differs at each login",
          );
        }
        assert.throws(() => host(locked), /^Error: keyFile: \S+ is protected by a passphrase/);
      });
    });

    it("prefers a usable key file to the agent", async () => {
      const file = openKey("agent-file");
      await withAgent([file], () => {
        const locked = lockedKey("agent-second");
        assert.equal(
          configured(`IdentityFile ${locked}`, `IdentityFile ${file}`).ssh.keyFile,
          file,
        );
      });
    });

    it("suggests both keyFile and ssh-add if the agent is missing or has no keys", async () => {
      const ways = (...said: string[]) => naming("keyFile:", "ssh-add FILE", ...said);
      assert.throws(() => ownHost(SETTINGS), none);
      await withAgent([], () =>
        assert.throws(() => ownHost(SETTINGS), ways("The agent has no identities")),
      );
      process.env.SSH_AUTH_SOCK = join(folder, "nobody");
      assert.throws(() => ownHost(SETTINGS), ways("Error connecting to agent"));
      delete process.env.SSH_AUTH_SOCK;
      const locked = lockedKey("unloaded");
      const absent = join(folder, "absent");
      assert.throws(
        () => configured(`IdentityFile ${locked}`, `IdentityFile ${absent}`),
        ways("Could not open a connection", `${locked}, ${absent}`),
      );
    });

    it("refuses an IdentityAgent other than SSH_AUTH_SOCK, unless a key file is usable", () => {
      assert.throws(
        () => configured(`IdentityFile ${join(folder, "absent")}`, "IdentityAgent /run/other"),
        naming("sshConfig: a ", "IdentityAgent /run/other", "SSH_AUTH_SOCK", "keyFile"),
      );
      const key = openKey("beside-agent");
      assert.equal(configured(`IdentityFile ${key}`, "IdentityAgent /run/other").ssh.keyFile, key);
    });

    it("needs no agent or key for a host that is marked gone", () => {
      const { ssh, privateKey } = ownHost({ ...SETTINGS, gone: true });
      assert.deepEqual([ssh.keyFile, privateKey], [undefined, ""]);
    });
  });

  describe("behind a jump host", () => {
    let key: string;
    let hostKey: string;
    let other: string;
    let known: string;
    before(() => {
      key = openKey("jump-user");
      const lineOf = (file: string) =>
        readFileSync(`${file}.pub`, "utf8").split(" ").slice(0, 2).join(" ");
      [hostKey = "", other = ""] = [openKey("jump-host"), openKey("jump-other")].map(lineOf);
      known = join(folder, "known hosts");
    });
    /**
     * Resolves a host whose `sshConfig` entry has the given ProxyJump value. `entry` holds the
     * lines of the entry for the jump host, which is named bastion.
     */
    const behind = (
      proxyJump: string,
      entry: readonly string[] = [],
      settings: Partial<HostSettings> = {},
    ) =>
      ownHost({
        ...SETTINGS,
        sshConfig: configFile(
          `Host a\n  IdentityFile ${key}\n  ProxyJump ${proxyJump}`,
          ["Host bastion", ...entry].join("\n  "),
          `Host *\n  UserKnownHostsFile "${known}" ${folder}/none`,
        ),
        ...settings,
      });
    const knows = (...lines: string[]) => writeFileSync(known, [...lines, ""].join("\n"));

    it("reads the jump host's address, user, port and keys from sshConfig as ssh does", () => {
      const own = openKey("jump-own");
      knows(
        `bastion.example.org,10.0.0.9 ${hostKey}`,
        `[bastion.example.org]:2222 ${other} a comment`,
        "# a remark",
      );
      const entry = ["HostName bastion.example.org", "User ann", `IdentityFile ${own}`];
      const address = "bastion.example.org";
      const { jump } = behind("bastion", entry);
      assert.deepEqual(jump, {
        address,
        user: "ann",
        port: 22,
        hostKey,
        keyFile: own,
        privateKey: readFileSync(own, "utf8"),
      });
      const there = behind("ben@bastion:2222", entry).jump;
      assert.deepEqual([there?.user, there?.port, there?.hostKey], ["ben", 2222, other]);
      assert.equal(behind("none").jump, undefined);
    });

    it("logs in to the jump host with the target's key or the agent if it has no key", async () => {
      knows(`bastion ${hostKey}`);
      assert.deepEqual(behind("root@bastion", [`IdentityFile ${folder}/absent`]).jump, {
        address: "bastion",
        user: "root",
        port: 22,
        hostKey,
        keyFile: key,
        privateKey: readFileSync(key, "utf8"),
      });
      await withAgent([key], () => {
        const jump = { address: "bastion", hostKey };
        assert.deepEqual(ownHost({ ...SETTINGS, jump }).jump, { ...jump, user: "root", port: 22 });
        const locked = lockedKey("jump-locked");
        const { jump: by, privateKey } = behind("bastion", [`IdentityFile ${locked}`]);
        assert.equal(privateKey, readFileSync(key, "utf8"));
        assert.equal(by && ("keyFile" in by || "privateKey" in by), false);
      });
    });

    it("prefers the jump setting to ProxyJump, and works without an sshConfig", () => {
      const jump = { address: "192.0.2.7", user: "ann", port: 2222, keyFile: key, hostKey };
      const all = { ...jump, privateKey: readFileSync(key, "utf8") };
      assert.deepEqual(ownHost({ ...SETTINGS, keyFile: openKey("own"), jump }).jump, all);
      assert.deepEqual(behind("one,two", [], { jump }).jump, all);
      knows();
      const partly = behind("bastion", ["User ben"], { jump: { hostKey, port: 24 } }).jump;
      assert.deepEqual(
        [partly?.address, partly?.user, partly?.port, partly?.hostKey],
        ["bastion", "ben", 24, hostKey],
      );
    });

    it("passes the jump host's login to the lab command without the private key", () => {
      const jump = { address: "192.0.2.7", user: "ann", port: 2222, hostKey };
      const access = accessToOwnHost(ownHost({ ...SETTINGS, keyFile: key, jump }));
      assert.deepEqual(access.jump, { ...jump, keyFile: key });
    });

    it("supports hashed names, HostKeyAlias, IPv6 and revoked keys in known_hosts", () => {
      knows(`bastion ${hostKey}`);
      execFileSync("ssh-keygen", ["-q", "-H", "-f", known], { stdio: "ignore" });
      assert.match(readFileSync(known, "utf8"), /^\|1\|/);
      assert.equal(behind("bastion").jump?.hostKey, hostKey);
      knows(`alias ${other}`, `@revoked alias ${hostKey}`, `alias ${hostKey}`);
      assert.equal(behind("bastion:2222", ["HostKeyAlias alias"]).jump?.hostKey, other);
      knows(`[fd00::9]:2222 ${hostKey}`);
      const { jump } = behind("ann@[fd00::9]:2222");
      assert.deepEqual(
        [jump?.address, jump?.user, jump?.port, jump?.hostKey],
        ["fd00::9", "ann", 2222, hostKey],
      );
    });

    it("reads known_hosts with any spacing, and skips damaged keys", () => {
      for (const space of ["\t", "  "]) {
        const spaced = (line: string) => line.replaceAll(" ", space);
        for (const lines of [
          [spaced(`bastion ${hostKey} a comment`)],
          [spaced(` bastion ${hostKey}\r`)],
          [`bastion ${other}`, spaced(`@revoked bastion ${other}`), spaced(`bastion ${hostKey}`)],
          [spaced(` @cert-authority bastion ${other}`), spaced(`bastion ${hostKey}`)],
          [spaced(`bastion ${other}`), `bastion ${hostKey}`],
          [`bastion ${other.slice(0, -1)}`, `bastion ${hostKey}`],
        ]) {
          knows(...lines);
          assert.equal(behind("bastion").jump?.hostKey, hostKey, lines.join("\n"));
        }
        assert.ok(isHostKey(spaced(hostKey)));
        assert.equal(
          ownHost({ ...SETTINGS, keyFile: key, hostKey: spaced(hostKey) }).hostKey,
          hostKey,
        );
      }
    });

    it("finds the hashed known_hosts entry for a host name with capital letters", () => {
      knows(`bastion ${hostKey}`);
      execFileSync("ssh-keygen", ["-q", "-H", "-f", known], { stdio: "ignore" });
      assert.equal(
        knownHostKey({ userknownhostsfile: [known] }, "Bastion", 22, "hostKey"),
        hostKey,
      );
    });

    it("refuses a jump host without exactly one known host key, and names the key's file", () => {
      const refusal = (got: number) =>
        naming(
          "jump.hostKey:",
          "[bastion]:2222",
          `got ${got}`,
          "/etc/ssh/ssh_host_ed25519_key.pub",
        );
      const named = "[bastion]:2222";
      for (const [lines, got] of [
        [[], 0],
        [[`bastion ${hostKey}`], 0],
        [[`${named} ssh-rsa AAAA`], 0],
        [[`@cert-authority ${named} ${hostKey}`], 0],
        [[`${named} ${hostKey}`, `${named} ${other}`], 2],
      ] as const) {
        knows(...lines);
        assert.throws(() => behind("bastion:2222"), refusal(got));
      }
      rmSync(known);
      assert.throws(() => behind("bastion:2222"), refusal(0));
      assert.throws(() => ownHost({ ...SETTINGS, keyFile: key, jump: { address: "bastion" } }), {
        message: /^jump\.hostKey: .*ssh_host_ed25519_key\.pub/,
      });
    });

    it("refuses a jump host without an address", () => {
      assert.throws(
        () => ownHost({ ...SETTINGS, keyFile: key, jump: { hostKey } }),
        naming("jump.address:", "ProxyJump"),
      );
      assert.throws(
        () => behind("none", [], { jump: { hostKey } }),
        naming("jump.address:", "ProxyJump"),
      );
    });

    it("refuses a chain of jump hosts, and SSH options that Pulumi does not support", () => {
      knows(`bastion ${hostKey}`);
      assert.throws(() => behind("one,two"), naming("sshConfig: a ", "ProxyJump one,two"));
      assert.throws(
        () => behind("bastion", ["ProxyJump outer"]),
        naming("sshConfig: a ", "ProxyJump bastion", "outer"),
      );
      for (const line of ["ProxyCommand nc %h %p", "CertificateFile /c"])
        assert.throws(() => behind("bastion", [line]), naming("sshConfig: bastion", line));
    });

    it("refuses an unusable key for the jump host, and names jump.keyFile", () => {
      knows(`bastion ${hostKey}`);
      const locked = lockedKey("jump-closed");
      const jump = { address: "bastion", hostKey, keyFile: locked };
      assert.throws(
        () => ownHost({ ...SETTINGS, keyFile: key, jump }),
        naming(`jump.keyFile: ${locked}`, "passphrase"),
      );
      assert.throws(
        () => ownHost({ ...SETTINGS, keyFile: key, jump: { ...jump, keyFile: `${key}.pub` } }),
        naming(`jump.keyFile: ${key}.pub`, "public", ` ${key}`),
      );
      assert.throws(() => behind("bastion", [`IdentityFile ${locked}`]), {
        message: /^jump\.keyFile: .* passphrase .* bastion: /,
      });
    });

    it("ignores the jump host of a host that is marked gone", () => {
      assert.equal(behind("one,two", [], { gone: true }).jump, undefined);
    });
  });
});

describe("knownHosts, which recognises hosts from the previous update", () => {
  const host = (name: string, place: string, key = name): OwnHost => {
    const address = `10.0.0.${place}`;
    const hostKey = `ssh-ed25519 ${key} a comment`;
    return {
      name,
      number: 0,
      address,
      ssh: { address, user: "root", port: 22 },
      hostKey,
      sudo: false,
      slowness: 1,
      gone: false,
    };
  };
  /** Returns the host record that a `pulumi up` with the given host would leave in the state. */
  const lastUp = ({ name, ssh, hostKey, identity }: OwnHost): HostRecord => ({
    hosts: [{ name, login: { address: ssh.address, hostKey, identity } }],
  });
  const identity = (last: HostRecord, now: OwnHost) =>
    knownHosts({ hosts: [now] }, last)[0]?.identity;

  it("identifies a moved host by its original address if name and host key match", () => {
    const first = lastUp(host("a", "1"));
    const moved = lastUp({ ...host("a", "9"), identity: "10.0.0.1" });
    for (const [last, now, expected] of [
      [first, host("a", "1"), undefined],
      [first, host("a", "9"), "10.0.0.1"],
      [first, host("a", "9", "another"), undefined],
      [first, host("a", "1", "reinstalled"), undefined],
      [first, host("b", "9"), undefined],
      [moved, host("a", "9"), "10.0.0.1"],
      [moved, host("a", "8"), "10.0.0.1"],
      [moved, host("a", "1"), "10.0.0.1"],
    ] as const) {
      assert.equal(identity(last, now), expected);
    }
  });
});

describe("nodesProblem, which guards practice nodes against replacement", () => {
  const now = {
    lab: "overlay",
    subnet: "10.0.0.0/24",
    count: 2,
    kind: "container",
    image: "node",
    slowness: 1,
  } as const;
  const last = (kind: "container" | "vm", address: string, lab = "overlay"): HostRecord => ({
    hosts: [{ name: "docker-node1", practiceNode: { kind, lab, address } }],
  });

  it("recognises nodes in older states, including the first release's machine: ids", () => {
    for (const id of ["host:docker-node1", "machine:docker-node1"]) {
      const inferred = (...nodes: object[]) =>
        InferredHostRecord.parse({ hosts: {}, topology: { nodes } });
      const container = { id: "container:c", lab: "overlay", facts: {} };
      const at = (address: string) =>
        inferred({ id, in: container.id, facts: { address } }, container);
      assert.equal(nodesProblem(now, at("10.0.0.141")), undefined);
      assert.notEqual(nodesProblem(now, at("10.0.1.141")), undefined);
      assert.notEqual(
        nodesProblem(now, inferred({ id, facts: { address: "10.0.0.141", machine: "vm1" } })),
        undefined,
      );
    }
  });
  it("refuses a changed subnet, kind or lab, but accepts additional nodes", () => {
    const same = last("container", "10.0.0.141");
    assert.equal(nodesProblem(now, same), undefined);
    assert.equal(nodesProblem({ ...now, count: 3 }, same), undefined);
    assert.equal(nodesProblem(now, { hosts: [] }), undefined);
    for (const other of [
      last("container", "10.0.1.141"),
      last("vm", "10.0.0.141"),
      last("container", "10.0.0.141", "swarm"),
    ])
      assert.match(nodesProblem(now, other) ?? "", /docker-node1 would be replaced/);
  });
});
