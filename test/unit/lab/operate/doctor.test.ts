import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasProblem, report } from "../../../../lab/commands/terminal/findings.ts";
import { readFacts } from "../../../../lab/hosts/facts.ts";
import type { Finding } from "../../../../lab/hosts/finding.ts";
import { HOST_PORTS } from "../../../../lab/hosts/hostPorts.ts";
import type { Network } from "../../../../lab/hosts/networks.ts";
import { judgeAddresses } from "../../../../lab/operate/doctor/addresses.ts";
import { alike, clocks, judgePeer, judgeSize } from "../../../../lab/operate/doctor/between.ts";
import { judgeDirectRouting } from "../../../../lab/operate/doctor/directRouting.ts";
import { judgeHere } from "../../../../lab/operate/doctor/doctor.ts";
import { judgeEngine } from "../../../../lab/operate/doctor/engine.ts";
import { judgeFirewall } from "../../../../lab/operate/doctor/firewall.ts";
import { judgeChecks, judgeHost, type PlannedHost } from "../../../../lab/operate/doctor/host.ts";
import { imagesOf, labsHere, labsOfUser, modulesOf } from "../../../../lab/operate/doctor/needs.ts";
import { judgePassphrase } from "../../../../lab/operate/doctor/passphrase.ts";
import { hasHadQuorum } from "../../../../lab/operate/doctor/quorum.ts";
import { judgeSourceAddress } from "../../../../lab/operate/doctor/sourceAddress.ts";
import { passphrase } from "../../../../lab/operate/doctor/state.ts";
import { judgeWritable } from "../../../../lab/operate/doctor/writable.ts";
import { checkSettings } from "../../../../lab/operate/state/checkSettings.ts";
import { parseStackConfig } from "../../../../lab/operate/state/stackConfig.ts";
import { builtImage } from "../../../../stacks/environment/images.ts";
import type { LabName } from "../../../../stacks/labs/index.ts";
import { parseConfig } from "../../../../stacks/settings/config.ts";
import { labsOn } from "../../../../stacks/settings/placement.ts";
import type { Config } from "../../../../stacks/settings/resolved.ts";
import { scratchFolder } from "../../../support/workshop.ts";
import { TOGETHER } from "../../together.ts";
import { ENGINES, inspectedNetwork, NETWORKS, recorded } from "../hosts/firewall/samples.ts";

/** Findings that are not fine, as `LEVEL ID`. */
const bad = (findings: readonly Finding[]) =>
  findings.filter(({ level }) => level !== "ok").map(({ level, id }) => `${level} ${id}`);

/**
 * What the doctor's scripts print of a host, by key: a text, what is printed as JSON, or several;
 * undefined for nothing.
 */
type Facets = Readonly<Record<string, unknown>>;
const linesOf = (facets: Facets) =>
  Object.entries(facets).flatMap(([key, value = []]) =>
    [value]
      .flat()
      .map((each) => `${key} ${typeof each === "string" ? each : JSON.stringify(each)}`),
  );
const facts = (facets: Facets) => readFacts(linesOf(facets).join("\n"));

const networks = (...changed: Partial<Network>[]) =>
  JSON.stringify(NETWORKS.map((each, index) => inspectedNetwork({ ...each, ...changed[index] })));
const images = (labs: readonly LabName[]) =>
  labs
    .flatMap((lab) => imagesOf(CONFIG, lab))
    .flatMap((service) => builtImage(service, "debian") ?? []);
const configOf = (raw: Readonly<Record<string, unknown>> = {}): Config => {
  const all = Object.entries({ labs: TOGETHER, ...raw }).map(([key, value]) => [
    key,
    JSON.stringify(value),
  ]);
  return parseConfig(
    { project: "dockernet", stack: "practice" },
    Object.fromEntries(all),
    "debian",
  );
};
const CONFIG = configOf();
/** A host that can run every lab. */
const WELL = [
  ...recorded("20.10"),
  ...modulesOf(TOGETHER).map((name) => `module.${name} there`),
  ...linesOf({
    user: "0 root",
    forward: "1",
    disk: "9000000 /",
    memory: "9000000",
    image: images(TOGETHER),
    engine: { ServerVersion: "20.10.24+dfsg1" },
    dockerd: "7 dockerd -D",
    daemon: {},
    networks: networks(),
    "vm.machine": "x86_64",
    "vm.kvm": "works",
    "vm.disk": "9000000",
  }),
];
/** Such a host with other facets. */
const host = (changed: Facets) =>
  readFacts(
    [
      ...WELL.filter((line) => !Object.hasOwn(changed, line.split(" ")[0] ?? "")),
      ...linesOf(changed),
    ].join("\n"),
  );
const engine = (ServerVersion: string, more = {}) => ({ engine: { ServerVersion, ...more } });
const silent = (facets: Facets) => ({ engine: undefined, networks: undefined, ...facets });
const RULES = recorded("20.10").flatMap((line) => /^rules.nft (.*)/.exec(line)?.[1] ?? []);
const addedRules = (...lines: string[]) => ({ "rules.nft": [...RULES, ...lines] });
const NFTABLES = engine("29.0.0", { FirewallBackend: { Driver: "nftables" } });

/** What is different on a host, and what the doctor finds there. */
const HOSTS: readonly (readonly [what: string, Facets, ...expected: string[]])[] = [
  ["nothing", {}],
  ["an engine of 29", engine("29.1.0")],
  ["an engine without links", engine("30.0.0-rc.1"), "problem engine-version"],
  ["an engine whose version is no number", engine("library-import"), "skipped engine-version"],
  ["an engine of a day's build", engine("0.0.0-20250901"), "skipped engine-version"],
  ["an engine for Windows", engine("28.0.0", { OSType: "windows" }), "problem engine-kind"],
  [
    "a rootless engine",
    engine("28.0.0", { SecurityOptions: ["name=rootless"] }),
    "warning engine-kind",
  ],
  [
    "Docker Desktop",
    engine("28.0.0", { OperatingSystem: "Docker Desktop" }),
    "warning engine-kind",
  ],
  [
    "Ubuntu's snap",
    engine("28.0.0", { DockerRootDir: "/var/snap/docker/common/var-lib-docker" }),
    "problem engine-kind",
  ],
  [
    "SELinux and practice nodes",
    engine("28.0.0", { SecurityOptions: ["name=selinux"] }),
    "warning selinux",
  ],
  ["Podman's command", silent({ "engine.part": "Podman 4.3.1" }), "problem engine-kind"],
  [
    "Podman",
    { ...engine("4.3.1"), "engine.part": ["Podman Engine", "Conmon"] },
    "problem engine-kind",
  ],
  ["an engine that copies images", engine("20.10.24", { Driver: "vfs" }), "warning storage-driver"],
  ["no engine", silent({ "engine.missing": "docker" }), "problem engine"],
  ["an engine that does not respond", silent({ "engine.failed": "124" }), "problem engine"],
  [
    "an engine that a new command misses",
    engine("", { ServerErrors: ["Cannot connect"] }),
    "problem engine",
  ],
  [
    "an engine that refuses the user",
    silent({ "engine.said": "permission denied while trying" }),
    "problem engine",
  ],
  [
    "an engine without the command's API",
    silent({ "engine.said": "client version 1.41 is too old" }),
    "problem engine",
  ],
  [
    "a context that was removed",
    silent({ "engine.said": 'context "gone" does not exist' }),
    "problem engine",
  ],
  ["a kernel without veth", { "module.veth": "missing" }, "problem kernel-module"],
  ["a kernel without br_netfilter", { "module.br_netfilter": "missing" }, "warning kernel-module"],
  ["a kernel that cannot be asked", { "module.vxlan": undefined }, "skipped kernel-module"],
  ["an engine, but no ping", { ping: "missing" }, "warning ping"],
  ["forwarding off", { forward: "0" }, "problem ip-forward"],
  [
    "a small disk and little memory",
    { disk: "1048575 /", memory: "524287" },
    "problem disk",
    "warning memory",
  ],
  ["just enough room", { disk: "1048576 /", memory: "524288" }],
  ["AppArmor with its program", { apparmor: "there" }],
  ["AppArmor without its program", { apparmor: "missing" }, "problem apparmor"],
  ["a user who is not root", { user: "1000 ann" }, "problem root"],
  [
    "rules that only root can list",
    { iptables: undefined, "rules.nft": undefined },
    "skipped firewall",
  ],
  [
    "no rules of the engine",
    { "rules.nft": undefined, networks: "[]" },
    "problem engine-settings",
    "warning firewall",
  ],
  [
    "rules that were flushed",
    { "rules.nft": RULES.filter((line) => !line.startsWith("-A ")) },
    "problem firewall",
  ],
  [
    "another backend that drops",
    { "rules.legacy": ["*filter", ":FORWARD DROP [0:0]"] },
    "problem firewall",
  ],
  ["another backend that accepts", { "rules.legacy": ["*filter", ":FORWARD ACCEPT [0:0]"] }],
  ["a command for the other backend", { iptables: "iptables v1.8.9 (legacy)" }, "warning firewall"],
  ["an nftables engine and no nft", { ...NFTABLES, "rules.nft": undefined }, "skipped firewall"],
  [
    "an nftables engine and an nft that fails",
    { ...NFTABLES, "nft.failed": "139" },
    "skipped firewall",
  ],
  [
    "an nftables engine without its table",
    { "rules.nft": undefined, "rules.nftables": { nftables: [] } },
    "problem firewall",
  ],
  [
    "a rule of the user's",
    { "rules.nft": ["*filter", "-A DOCKER-USER -i eth1 -j DROP", ...RULES] },
    "warning firewall",
  ],
  ["a rule after one that returns", addedRules("*filter", "-A DOCKER-USER -i eth1 -j DROP")],
  [
    "a rule in a table of its own",
    addedRules("*raw", ":PREROUTING ACCEPT [0:0]", "-A PREROUTING -s 10.1.0.2/32 -j DROP"),
    "warning firewall",
  ],
];

/**
 * Settings of an engine with which some labs cannot pass their checks, those labs, and how to fix
 * it.
 */
const bridge = (name: string, value: string) =>
  networks({ options: { [`com.docker.network.bridge.${name}`]: value } });
const NO_ICC = bridge("enable_icc", "false");
const SETTINGS: readonly (readonly [setting: string, Facets, labs: string, fix: RegExp])[] = [
  [
    "icc: false",
    { networks: NO_ICC, daemon: { icc: false } },
    "bridge, links",
    /"icc": false out of/,
  ],
  [
    "icc: false",
    { networks: NO_ICC, dockerd: "7 dockerd --icc=false" },
    "bridge, links",
    /--icc off the command line/,
  ],
  [
    "bridge: none",
    { networks: "[]", daemon: { bridge: "none" } },
    "bridge, links, isolation",
    /"bridge": "none" out of/,
  ],
  [
    "bip: 8.8.8.1/24",
    { networks: networks({ subnets: ["8.8.8.0/24"] }), daemon: { bip: "8.8.8.1/24" } },
    "bridge",
    /ip link delete docker0/,
  ],
  [
    "iptables: false",
    { dockerd: "7 dockerd --iptables=false" },
    "bridge",
    /process 7 .* dockerd --iptables=false/,
  ],
  [
    "ip-masq: false",
    { networks: bridge("enable_ip_masquerade", "false"), daemon: { "ip-masq": false } },
    "bridge",
    /"ip-masq"/,
  ],
  [
    "userns-remap: default",
    {
      ...engine("28.5.2", { SecurityOptions: ["name=userns"] }),
      daemon: { "userns-remap": "default" },
    },
    "bridge, isolation, overlay, macvlan",
    /"userns-remap"/,
  ],
];

describe("lab doctor on neighbours that route to a container", () => {
  const levels = (rules: (typeof ENGINES)[number], facets: Facets, config = CONFIG) =>
    judgeDirectRouting(readFacts([...recorded(rules), ...linesOf(facets)].join("\n")), config).map(
      ({ level }) => level,
    );

  it("warns about engines before 28", () => {
    for (const version of ["20.10.24+dfsg1", "27.5.1"])
      assert.deepEqual(levels("20.10", engine(version)), ["warning"]);
    assert.deepEqual(levels("29", engine("28.0.0")), ["ok"]);
    assert.deepEqual(levels("29-nftables", NFTABLES), ["ok"]);
    assert.deepEqual(levels("29", engine("library-import")), ["skipped"]);
  });

  it("warns about a newer engine whose filter is off or missing", () => {
    assert.deepEqual(
      levels("29", { ...engine("29.1.3"), daemon: { "allow-direct-routing": true } }),
      ["warning"],
    );
    assert.deepEqual(levels("20.10", engine("28.3.2")), ["warning"]);
  });

  it("is silent if no port is published, or all are meant to be reached", () => {
    for (const config of [
      configOf({ labs: ["isolation", "links"] }),
      { ...CONFIG, publishAddress: "0.0.0.0" },
    ]) {
      assert.deepEqual(levels("20.10", engine("20.10.24"), config), []);
    }
  });
});

describe("lab doctor judges a host with", () => {
  for (const [what, changed, ...expected] of HOSTS) {
    it(what, () => assert.deepEqual(bad(judgeHere(CONFIG, host(changed))), expected));
  }
  for (const [setting, changed, labs, fix] of SETTINGS) {
    it(`an engine that runs with ${setting}: ${Object.keys(changed).join()}`, () => {
      const judged = judgeHere(CONFIG, host(changed)).find(({ id }) => id === "engine-settings");
      assert.match(
        judged?.what ?? "",
        new RegExp(`runs with ${setting}, so the labs? ${labs} cannot`),
      );
      assert.match(judged?.fix ?? "", fix);
      const others = judgeHere(configOf({ labs: ["ports", "counter"] }), host(changed));
      assert.ok(!bad(others).includes("problem engine-settings"));
    });
  }
  it("settings that matter only if images must be built", () => {
    const two = configOf({ labs: ["ports", "counter"] });
    const stops = SETTINGS.filter(([, changed]) => {
      const judged = judgeHere(two, host({ ...changed, image: images(["ports"]) }));
      return bad(judged).includes("problem engine-builds");
    });
    assert.deepEqual(
      stops.map(([setting]) => setting),
      ["bridge: none", "iptables: false", "ip-masq: false"],
    );
  });
  for (const name of ENGINES) {
    it(`the rules of engine ${name}, as recorded`, () => {
      const lines = [...recorded(name), ...linesOf({ ...engine("29.0.0"), networks: networks() })];
      assert.deepEqual(bad(judgeFirewall(readFacts(lines.join("\n")))), []);
    });
  }
  it("an API that is too new for the provider built from source, and none for the official one, which negotiates", () => {
    const speaks = facts({ ...engine("29.9.0"), "engine.speaks": "1.60 1.50" });
    assert.deepEqual(bad(judgeEngine(speaks, ["ports"], true)), ["problem engine-api"]);
    assert.deepEqual(bad(judgeEngine(speaks, ["ports"], false)), []);
  });

  it("no engine, if no lab needs one", () => {
    assert.deepEqual(judgeEngine(facts({ "engine.missing": "docker" }), ["namespaces"]), []);
  });

  it("virtual machines as practice nodes", () => {
    const vms = configOf({ overlay: { practiceNodes: "vm", nodes: 2 } });
    const judge = (changed: Facets, config = vms) =>
      bad(judgeHere(config, host({ image: images(["overlay"]), ...changed })));
    assert.deepEqual(judge({}), []);
    assert.deepEqual(judge({ "vm.machine": "aarch64" }), ["problem vm"]);
    assert.deepEqual(judge({ "vm.missing": "qemu-utils" }), ["problem vm"]);
    for (const state of ["broken", "missing"])
      assert.deepEqual(judge({ "vm.kvm": state }), ["warning kvm"]);
    assert.deepEqual(judge({ "vm.kvm": "untried" }), ["skipped kvm"]);
    assert.deepEqual(judge({ memory: "600000", "vm.disk": "2000000" }), [
      "warning memory",
      "warning disk",
    ]);
  });
});

describe("lab doctor judges", () => {
  it("addresses by the setting that chooses them, and the overlay's block against the nodes' LAN", () => {
    const overlay = '{"subnet":"10.10.0.0/16"}';
    const raw = {
      labs: '["ports","overlay"]',
      ports: '{"subnet":"10.9.0.0/24","port":80}',
      overlay,
    };
    const config = parseConfig({ project: "dockernet", stack: "mine" }, raw);
    const taken = ["container/dockernet-mine-web", "address/127.0.0.1", "port/127.0.0.1:80"];
    const said = taken.map((each) => `${each} in any words`).join("\n");
    const halfWay = judgeAddresses(config, readFacts(`${taken[0]} in any words`)).map(
      ({ id }) => id,
    );
    assert.deepEqual(halfWay, ["name", "overlay-subnet", "addresses"]);
    const judged = judgeAddresses(config, readFacts(`${said}\ncomplete`));
    assert.deepEqual(bad(judged), [
      "problem name",
      "problem port",
      "problem address",
      "problem overlay-subnet",
    ]);
    const port = judged.find(({ id }) => id === "port");
    assert.match(
      port?.fix ?? "",
      /^set another port in dockernet:ports \(stacks\/Pulumi\.mine\.yaml\)/,
    );
    assert.match(
      judged.find(({ id }) => id === "name")?.fix ?? "",
      /^docker rename dockernet-mine-web /,
    );
  });

  it("results of the components' own checks, and what they could not read", () => {
    const said = facts({
      "check.member.ports": "",
      "check.store.engine": "it is version 28.0.0",
      "unseen.member.package": "no lists",
      "unseen.store.settings": "no answer",
    });
    assert.deepEqual(bad(judgeChecks(said, "overlay")), [
      "problem overlay-engine",
      "skipped overlay-settings",
    ]);
    assert.equal(judgeChecks(said, "overlay").length, 4);
  });

  it("a host without write access", () => {
    const judge = (user: string) =>
      bad(judgeHost(facts({ user, "module.veth": "there", unwritable: "/etc" }), ["namespaces"]));
    assert.deepEqual(judge("0 root"), ["problem read-only", "skipped firewall"]);
    assert.deepEqual(judge("1000 ann"), ["problem root", "skipped firewall"]);
  });

  describe("hosts against each other", () => {
    const access = { address: "", port: 22, user: "root", keyFile: "", hostKey: "", sudo: false };
    const known = (name: string, facets: Facets) => {
      const host: PlannedHost = {
        name,
        address: `10.0.0.${name.length}`,
        access,
        labs: ["overlay"],
      };
      return { host, facts: facts(facets), between: [1000, 1002] as const, findings: [] };
    };

    it("two with the same name or the same machine-id", () => {
      const found = bad(
        alike(["a", "bb"].map((name) => known(name, { hostname: "vm", "machine-id": "1" }))),
      );
      assert.deepEqual(found, ["problem hostname", "warning machine-id"]);
      assert.deepEqual(
        alike(["a", "bb"].map((name) => known(name, { hostname: name, "machine-id": "" }))),
        [],
      );
    });

    it("a clock, by its minimum offset", () => {
      const at = (time: number) => bad(clocks([known("a", { time: String(time) })])).join();
      for (const time of [995, 1001, 1007]) assert.equal(at(time), "");
      assert.equal(at(990), "warning clock");
      assert.equal(at(1012), "warning clock");
    });

    it("a clock is a problem only if etcd would reject new certificates", () => {
      const at = (offset: number, days?: number) =>
        bad(clocks([known("a", { time: String(1000 + offset) })], days)).join();
      assert.deepEqual([at(-7_200, 365), at(2 * 86_400, 1)], ["problem clock", "problem clock"]);
      for (const found of [at(-1_800, 365), at(7_200, 365), at(-7_200)])
        assert.equal(found, "warning clock");
      assert.deepEqual(bad(clocks([known("a", { time: undefined })], 365)), ["skipped clock"]);
    });

    describe("the source address of 10.0.0.2", () => {
      const peers = ["a", "ccc"].map((name) => known(name, {}).host);
      const judgeSources = (sources: readonly string[], facets: Facets = {}) => {
        const answers = readFacts(
          sources.map((source, index) => `${peers[index]?.address} source ${source}`).join("\n"),
        );
        return judgeSourceAddress(answers, known("bb", facets), peers);
      };
      const routedPeers = ([finding]: readonly Finding[]) =>
        finding?.fix?.match(/(?<=route get )\S+/g);

      it("passes if it is the host's address, and is skipped if it is unknown", () => {
        assert.deepEqual(bad(judgeSources(["10.0.0.2", "10.0.0.2"])), []);
        assert.deepEqual(bad(judgeSources(["10.0.0.2"])), ["skipped source-address"]);
      });

      it("is advised as the address of a host without a member", () => {
        const found = judgeSources(["10.0.0.9", "10.0.0.9"]);
        assert.deepEqual(bad(found), ["problem source-address"]);
        assert.match(found[0]?.fix ?? "", /dockernet:hosts.* 10\.0\.0\.9$/);
      });

      it("is corrected by routes if the host has a member, or if its peers see different addresses", () => {
        const withMember = judgeSources(["10.0.0.9", "10.0.0.9"], { certificate: "etcd" });
        assert.deepEqual(routedPeers(withMember), ["10.0.0.1", "10.0.0.3"]);
        assert.deepEqual(routedPeers(judgeSources(["10.0.0.2", "10.0.0.9"])), ["10.0.0.3"]);
      });

      it("is not reported for a host that does not have its address", () => {
        assert.deepEqual(
          judgeSources(["10.0.0.9", "10.0.0.9"], { "check.member.address": "no interface" }),
          [],
        );
      });
    });

    const other = known("a", engine("20.10.24"));
    const quiet = [
      "tcp/2379 refused",
      "tcp/2380 open",
      "tcp/7946 refused",
      "udp/7946 refused",
      "udp/4789 refused",
    ];
    const judge = (mtu: number, seen: readonly string[], to = other) => bad(judged(mtu, seen, to));
    const judged = (mtu: number, seen: readonly string[], to = other) => {
      const needs = {
        ports: HOST_PORTS.overlay,
        overlay: { lab: "overlay", mtu: Math.min(mtu, 1500) },
      };
      return judgePeer(
        facts({ "10.0.0.1": seen }),
        known("bb", { address: `10.0.0.2 ${mtu}` }),
        to,
        needs,
      );
    };

    it("a host without ping, which gets a note about the path MTU only if no lab needs an engine there", () => {
      const from = known("bb", {});
      const levelWith = (labs: PlannedHost["labs"]) => {
        const answers = facts({ "10.0.0.1": ["whole no-ping"] });
        return judgePeer(answers, { ...from, host: { ...from.host, labs } }, other, {
          ports: {},
        })[0]?.level;
      };
      assert.deepEqual([levelWith(["etcd", "swarm"]), levelWith(["etcd"])], ["ok", "skipped"]);
    });

    it("a cluster whose first up failed before the quorum has nothing to recover", () => {
      const inCluster =
        "urn:pulumi:a::dockernet::dockernet:index:Lab$dockernet:index:EtcdCluster$command:remote:Command";
      const stateWith = (...names: string[]) =>
        names.map((name) => ({ urn: `${inCluster}::${name}` }));
      assert.equal(hasHadQuorum(stateWith("etcd-node1@node1")), false);
      assert.equal(hasHadQuorum(stateWith("etcd-node1@node1", "etcd-quorum@node1")), true);
      const inFirstRelease = inCluster.replace(
        "$command",
        () => "$dockernet:index:HostScript$command",
      );
      assert.equal(hasHadQuorum([{ urn: `${inFirstRelease}::etcd-quorum@node1` }]), true);
    });

    it("full-size packets", () => {
      assert.deepEqual(judge(1500, ["whole 1500", ...quiet]), []);
      assert.deepEqual(judge(9000, ["whole 9000", ...quiet]), []);
      assert.deepEqual(judge(9000, ["whole 1500", ...quiet]), ["warning mtu"]);
      assert.deepEqual(judge(1500, ["whole 1450", ...quiet]), ["warning mtu"]);
      assert.deepEqual(judge(1460, ["whole 1460", ...quiet]), []);
      assert.deepEqual(judge(1500, ["whole 0", ...quiet]), ["skipped mtu"]);
    });

    it("open ports, whether a process listens or not", () => {
      const silent = quiet.map((line) => line.replace(/ .*/, " silent"));
      const before = judge(1500, ["whole 1500", ...silent]);
      assert.deepEqual(
        before.map((line) => line.split(" ")[0]),
        ["problem", "problem", "problem", "warning", "warning"],
      );
      const store = known("a", { ...engine("20.10.24"), "engine.store": "etcd://x 10.0.0.1:2375" });
      const after = judge(1500, ["whole 1500", ...quiet.slice(0, 3), ...silent.slice(3)], store);
      assert.deepEqual(after, []);
      assert.equal(judge(1500, ["whole 1500"]).length, 5, "a host without bash");
    });

    it("a closed port, which the fix opens for the other host alone", () => {
      const [, closed] = judged(1500, ["whole 1500", "tcp/2379 silent"]);
      assert.equal(
        closed?.fix,
        "on a: iptables -I INPUT -s 10.0.0.2 -p tcp --dport 2379 -j ACCEPT",
      );
    });

    it("a closed port, which the fix also opens for another source address", () => {
      const [, closed] = judged(1500, ["whole 1500", "tcp/2379 silent", "source 10.0.0.9"]);
      assert.deepEqual(closed?.fix?.match(/(?<=-s )\S+/g), ["10.0.0.2", "10.0.0.9"]);
    });

    it("their number", () => {
      assert.equal(judgeSize(3).level, "ok");
      assert.match(judgeSize(2).what, /^2 members tolerate 0 failures/);
    });
  });

  it("a passphrase if the backend needs one", () => {
    const folder = "file:///state";
    const judge = (backend: string, env: NodeJS.ProcessEnv, provider?: string) =>
      bad(passphrase(backend, provider, env)).length;
    assert.equal(judge(folder, { PULUMI_CONFIG_PASSPHRASE: "" }), 0);
    assert.equal(judge(folder, { PULUMI_CONFIG_PASSPHRASE_FILE: "/etc/hostname" }), 0);
    assert.equal(judge(folder, {}), 1);
    assert.equal(judge(folder, { PULUMI_CONFIG_PASSPHRASE_FILE: "/nowhere" }), 1);
    assert.equal(judge(folder, {}, "awskms"), 0);
    assert.equal(judge("https://api.pulumi.com", {}), 0);
  });
});

describe("lab doctor judges the requirements of Pulumi:", () => {
  it("the right passphrase, including an empty one", async () => {
    // Written by Pulumi 3.259 for an empty passphrase.
    const salt = "v1:2fmEnGk7llA=:v1:+rRKEdZ6p0uWs5gq:bJdjKacc7q1dELdY5vQam08dOSMOlw==";
    assert.deepEqual(await judgePassphrase(salt, { PULUMI_CONFIG_PASSPHRASE: "" }), []);
    assert.deepEqual(bad(await judgePassphrase(salt, { PULUMI_CONFIG_PASSPHRASE: "wrong" })), [
      "problem passphrase",
    ]);
    const [cloned] = await judgePassphrase(
      salt,
      { PULUMI_CONFIG_PASSPHRASE: "wrong" },
      "stacks/Pulumi.mine.yaml",
    );
    assert.match(
      cloned?.fix ?? "",
      /delete the line encryptionsalt from stacks\/Pulumi\.mine\.yaml/,
    );
    assert.deepEqual(
      await judgePassphrase("of another kind", { PULUMI_CONFIG_PASSPHRASE: "" }),
      [],
    );
    assert.deepEqual(await judgePassphrase(salt, {}), []);
  }).timeout(60_000);

  it("folders that can be written, existing or not", () => {
    assert.deepEqual(bad(judgeWritable([tmpdir(), join(tmpdir(), "not", "yet")])), []);
    assert.deepEqual(bad(judgeWritable(["/proc"])), ["problem writable"]);
  });
});

describe("lab doctor", () => {
  const folder = scratchFolder();

  it("reads settings as Pulumi prints them, and reports problems in a preview's words", () => {
    const raw = parseStackConfig(
      JSON.parse(
        '{"dockernet:labs":{"value":"[\\"ports\\"]","objectValue":["ports"],"secret":false},"aws:region":{"value":"x"}}',
      ),
    );
    assert.deepEqual(raw, { labs: '["ports"]' });
    const identity = { project: "dockernet", stack: "mine" };
    const checked = checkSettings("someone/dockernet/mine", raw);
    assert.deepEqual(
      "config" in checked && checked.config,
      parseConfig(identity, raw, process.env.DOCKERNET_IMAGES),
    );
    const wrong = checkSettings("mine", { prots: "80" });
    assert.throws(
      () => parseConfig(identity, { prots: "80" }),
      new RegExp(
        `^Error: ${"wrong" in wrong && wrong.wrong.what.split("\n")[0]}`.replace(/[()]/g, "\\$&"),
      ),
    );
  });

  it("knows which labs are on which host", () => {
    const practice = configOf({ namespaces: { host: "docker-node1" } });
    assert.deepEqual(labsHere(practice), TOGETHER);
    assert.deepEqual(
      labsOfUser(practice),
      TOGETHER.filter((lab) => lab !== "namespaces"),
    );
    assert.deepEqual(labsOn(practice, "docker-node1"), ["namespaces", "overlay"]);
    const keyFile = join(folder, "key");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);
    const hosts = [{ name: "a", address: "10.0.0.1", hostKey: "ssh-ed25519 AAAA", keyFile }];
    const own = configOf({ hosts, namespaces: { host: "a" } });
    assert.ok(!labsOfUser(own).includes("namespaces"));
    assert.deepEqual(
      labsHere(own),
      TOGETHER.filter((lab) => lab !== "namespaces" && lab !== "overlay"),
    );
    assert.deepEqual(labsOn(own, "a"), ["namespaces", "overlay"]);
  });

  it("reports the worst findings first, fine ones only on request, and how to fix the rest", () => {
    const findings = [
      { on: "here", id: "a", level: "ok", what: "fine" },
      { on: "here", id: "b", level: "warning", what: "odd" },
      {
        on: "there",
        id: "c",
        level: "problem",
        what: "settings:\n  one\n  two",
        why: "it matters",
        fix: "do it",
      },
    ] as const;
    assert.equal(
      report(findings),
      [
        "PROBLEM  there  settings:",
        "                  one",
        "                  two",
        "                  Reason: it matters",
        "                  Fix: do it",
        "warning  here   odd",
        "",
        "1 problem, 1 warning, 0 skipped, 1 ok",
      ].join("\n"),
    );
    assert.match(report(findings, true), /^ok {7}here {3}fine$/m);
    assert.equal(hasProblem(findings), true);
    assert.equal(hasProblem(findings.slice(0, 2)), false);
  });
});
