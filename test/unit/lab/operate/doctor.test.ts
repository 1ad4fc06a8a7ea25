import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hostPortsOf } from "../../../../components/host/path/hostPorts.ts";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import { type Finding, problem } from "../../../../components/internal/util/finding.ts";
import { hasProblem, report } from "../../../../lab/commands/terminal/findings.ts";
import type { Network } from "../../../../lab/hosts/networks.ts";
import { judgeAddresses } from "../../../../lab/operate/doctor/addresses.ts";
import {
  judgeClocks,
  judgeClusterSize,
  judgeDuplicateIdentities,
  judgePeer,
} from "../../../../lab/operate/doctor/between.ts";
import { judgeUsedPorts } from "../../../../lab/operate/doctor/datagrams.ts";
import { judgeDirectRouting } from "../../../../lab/operate/doctor/directRouting.ts";
import { judgeWorkstation } from "../../../../lab/operate/doctor/doctor.ts";
import { judgeEngine } from "../../../../lab/operate/doctor/engine.ts";
import { lowerToWarnings } from "../../../../lab/operate/doctor/finding.ts";
import { judgeFirewall } from "../../../../lab/operate/doctor/firewall.ts";
import { judgeChecks, judgeHost, type PlannedHost } from "../../../../lab/operate/doctor/host.ts";
import {
  imagesOf,
  labsOnWorkstation,
  labsRunAsCurrentUser,
  modulesOf,
} from "../../../../lab/operate/doctor/needs.ts";
import { judgePassphrase } from "../../../../lab/operate/doctor/passphrase.ts";
import { hasHadQuorum } from "../../../../lab/operate/doctor/quorum.ts";
import { judgeSourceAddress } from "../../../../lab/operate/doctor/sourceAddress.ts";
import { judgePassphraseGiven } from "../../../../lab/operate/doctor/state.ts";
import { judgeWritable } from "../../../../lab/operate/doctor/writable.ts";
import { checkSettings } from "../../../../lab/operate/state/checkSettings.ts";
import { parseStackConfig } from "../../../../lab/operate/state/stackConfig.ts";
import { builtImage } from "../../../../stacks/environment/images.ts";
import type { LabName } from "../../../../stacks/labs/index.ts";
import { parseConfig } from "../../../../stacks/settings/config.ts";
import { labsOn } from "../../../../stacks/settings/placement.ts";
import type { Config } from "../../../../stacks/settings/resolved.ts";
import { HOST_KEY } from "../../../support/hosts/hostKey.ts";
import { scratchFolder } from "../../../support/workshop.ts";
import { COMPATIBLE_LABS } from "../../together.ts";
import {
  ENGINES,
  inspectedNetwork,
  listedOnlyByNft,
  NETWORKS,
  recorded,
} from "../hosts/firewall/samples.ts";

/** Returns `LEVEL ID` for each finding whose level is not "ok". */
const bad = (findings: readonly Finding[]) =>
  findings.filter(({ level }) => level !== "ok").map(({ level, id }) => `${level} ${id}`);

/**
 * The facts that the scripts of `lab doctor` print about a host, by key. A string is printed as it
 * is, an object as JSON, an array as one line per item, and undefined prints no line.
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
  const all = Object.entries({ labs: COMPATIBLE_LABS, ...raw }).map(([key, value]) => [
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
/** The script output for a healthy host that can run every lab. */
const WELL = [
  ...recorded("20.10"),
  ...modulesOf(COMPATIBLE_LABS).map((name) => `module.${name} available`),
  ...linesOf({
    user: "0 root",
    forward: "1",
    disk: "9000000 /",
    memory: "9000000",
    image: images(COMPATIBLE_LABS),
    engine: { ServerVersion: "20.10.24+dfsg1" },
    dockerd: "7 dockerd -D",
    daemon: {},
    networks: networks(),
    "vm.machine": "x86_64",
    "vm.kvm": "works",
    "vm.disk": "9000000",
  }),
];
/** Returns the facts of a healthy host, with the keys in `changed` replaced. */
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

/**
 * Each case has a title, the facts that differ from a healthy host, and the findings expected from
 * `lab doctor`.
 */
const HOSTS: readonly (readonly [what: string, Facets, ...expected: string[]])[] = [
  ["nothing wrong", {}],
  ["Docker 29", engine("29.1.0")],
  ["Docker 30, which has no legacy links", engine("30.0.0-rc.1"), "problem engine-version"],
  ["a non-numeric Docker version", engine("library-import"), "skipped engine-version"],
  ["a nightly build of Docker", engine("0.0.0-20250901"), "skipped engine-version"],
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
    "Docker installed as an Ubuntu snap",
    engine("28.0.0", { DockerRootDir: "/var/snap/docker/common/var-lib-docker" }),
    "problem engine-kind",
  ],
  [
    "SELinux and practice nodes",
    engine("28.0.0", { SecurityOptions: ["name=selinux"] }),
    "warning selinux",
  ],
  ["Podman's CLI as docker", silent({ "engine.part": "Podman 4.3.1" }), "problem engine-kind"],
  [
    "Podman as the engine",
    { ...engine("4.3.1"), "engine.part": ["Podman Engine", "Conmon"] },
    "problem engine-kind",
  ],
  ["the vfs storage driver", engine("20.10.24", { Driver: "vfs" }), "warning storage-driver"],
  ["no engine", silent({ "engine.missing": "docker" }), "problem engine"],
  ["an engine that does not respond", silent({ "engine.failed": "124" }), "problem engine"],
  [
    "a connection error in the ServerErrors of docker info",
    engine("", { ServerErrors: ["Cannot connect"] }),
    "problem engine",
  ],
  [
    "an engine that denies the user access",
    silent({ "engine.said": "permission denied while trying" }),
    "problem engine",
  ],
  [
    "a Docker CLI that is too old for the engine",
    silent({ "engine.said": "client version 1.41 is too old" }),
    "problem engine",
  ],
  [
    "a Docker context that no longer exists",
    silent({ "engine.said": 'context "gone" does not exist' }),
    "problem engine",
  ],
  ["a kernel without veth", { "module.veth": "missing" }, "problem kernel-module"],
  ["a kernel without br_netfilter", { "module.br_netfilter": "missing" }, "warning kernel-module"],
  [
    "practice nodes, and br_netfilter not loaded",
    { "bridge-filter": "off" },
    "warning bridge-filter",
  ],
  [
    "practice nodes, and no br_netfilter to load",
    { "bridge-filter": "off", "module.br_netfilter": "missing" },
    "warning kernel-module",
  ],
  ["an unknown vxlan module state", { "module.vxlan": undefined }, "skipped kernel-module"],
  ["an engine, but no ping", { ping: "missing" }, "warning ping"],
  ["IP forwarding turned off", { forward: "0" }, "problem ip-forward"],
  [
    "a small disk and little memory",
    { disk: "1048575 /", memory: "524287" },
    "problem disk",
    "warning memory",
  ],
  ["exactly the minimum disk space and memory", { disk: "1048576 /", memory: "524288" }],
  ["AppArmor and apparmor_parser", { apparmor: "available" }],
  ["AppArmor but no apparmor_parser", { apparmor: "missing" }, "problem apparmor"],
  ["a user who is not root", { user: "1000 ann" }, "problem root"],
  [
    "firewall rules that only root can list",
    { iptables: undefined, "rules.nft": undefined },
    "skipped firewall",
  ],
  [
    "no Docker firewall rules and no networks",
    { "rules.nft": undefined, networks: "[]" },
    "problem engine-settings",
    "warning firewall",
  ],
  [
    "flushed firewall rules",
    { "rules.nft": RULES.filter((line) => !line.startsWith("-A ")) },
    "problem firewall",
  ],
  [
    "a FORWARD policy of DROP in the iptables backend that Docker does not use",
    { "rules.legacy": ["*filter", ":FORWARD DROP [0:0]"] },
    "problem firewall",
  ],
  [
    "a FORWARD policy of ACCEPT in the iptables backend that Docker does not use",
    { "rules.legacy": ["*filter", ":FORWARD ACCEPT [0:0]"] },
  ],
  [
    "a legacy iptables command while Docker's rules are in iptables-nft",
    { iptables: "iptables v1.8.9 (legacy)" },
    "warning firewall",
  ],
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
    "a custom DROP rule in DOCKER-USER",
    { "rules.nft": ["*filter", "-A DOCKER-USER -i eth1 -j DROP", ...RULES] },
    "warning firewall",
  ],
  [
    "a custom DROP rule after the RETURN in DOCKER-USER",
    addedRules("*filter", "-A DOCKER-USER -i eth1 -j DROP"),
  ],
  [
    "a custom DROP rule in the raw table",
    addedRules("*raw", ":PREROUTING ACCEPT [0:0]", "-A PREROUTING -s 10.1.0.2/32 -j DROP"),
    "warning firewall",
  ],
];

const bridge = (name: string, value: string) =>
  networks({ options: { [`com.docker.network.bridge.${name}`]: value } });
const NO_ICC = bridge("enable_icc", "false");
/**
 * Engine settings that make the checks of some labs fail. Each case has the setting, the host's
 * facts, the affected labs and the expected fix.
 */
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

describe("lab doctor on whether LAN neighbours can route directly to a container", () => {
  const levels = (rules: (typeof ENGINES)[number], facets: Facets, config = CONFIG) =>
    judgeDirectRouting(readFacts([...recorded(rules), ...linesOf(facets)].join("\n")), config).map(
      ({ level }) => level,
    );

  it("warns about Docker versions before 28", () => {
    for (const version of ["20.10.24+dfsg1", "27.5.1"])
      assert.deepEqual(levels("20.10", engine(version)), ["warning"]);
    assert.deepEqual(levels("29", engine("28.0.0")), ["ok"]);
    assert.deepEqual(levels("29-nftables", NFTABLES), ["ok"]);
    assert.deepEqual(levels("29", engine("library-import")), ["skipped"]);
  });

  it("accepts a version before 28 only if DOCKER-USER jumps to dockernet's bridge filter", () => {
    const levelWith = (...rules: string[]) => {
      const filter = ["*filter", ...rules].map((line) => `rules.nft ${line}`);
      const lines = [...recorded("20.10"), ...filter, ...linesOf(engine("26.1.5"))];
      return judgeDirectRouting(readFacts(lines.join("\n")), CONFIG)[0]?.level;
    };
    const chain = "-A dockernet-bridges -j DOCKER-ISOLATION-STAGE-2";
    assert.equal(levelWith(chain, "-A DOCKER-USER -j dockernet-bridges"), "ok");
    assert.equal(levelWith(chain), "warning");
  });

  it("warns about Docker 28 or later if its filter rules are turned off or missing", () => {
    assert.deepEqual(
      levels("29", { ...engine("29.1.3"), daemon: { "allow-direct-routing": true } }),
      ["warning"],
    );
    assert.deepEqual(levels("20.10", engine("28.3.2")), ["warning"]);
  });

  it("finds the filter rules if only nft can list the table raw", () => {
    const lines = [...listedOnlyByNft("raw"), ...linesOf(engine("29.1.3"))];
    const [finding] = judgeDirectRouting(readFacts(lines.join("\n")), CONFIG);
    assert.equal(finding?.level, "ok");
  });

  it("reports nothing if no port is published, or ports are published on 0.0.0.0", () => {
    for (const config of [
      configOf({ labs: ["isolation", "links"] }),
      { ...CONFIG, publishAddress: "0.0.0.0" },
    ]) {
      assert.deepEqual(levels("20.10", engine("20.10.24"), config), []);
    }
  });
});

describe("lab doctor on a single host", () => {
  for (const [what, changed, ...expected] of HOSTS) {
    it(`reports ${expected.join(" and ") || "no fault"} for a host with ${what}`, () =>
      assert.deepEqual(bad(judgeWorkstation(CONFIG, host(changed))), expected));
  }
  for (const [setting, changed, labs, fix] of SETTINGS) {
    it(`names the labs that ${setting} breaks, given ${Object.keys(changed).join()}`, () => {
      const judged = judgeWorkstation(CONFIG, host(changed)).find(
        ({ id }) => id === "engine-settings",
      );
      assert.match(
        judged?.what ?? "",
        new RegExp(`runs with ${setting}, so the labs? ${labs} cannot`),
      );
      assert.match(judged?.fix ?? "", fix);
      const others = judgeWorkstation(configOf({ labs: ["ports", "counter"] }), host(changed));
      assert.ok(!bad(others).includes("problem engine-settings"));
    });
  }
  it("reports the engine settings that break image builds if an image must be built", () => {
    const two = configOf({ labs: ["ports", "counter"] });
    const stops = SETTINGS.filter(([, changed]) => {
      const judged = judgeWorkstation(two, host({ ...changed, image: images(["ports"]) }));
      return bad(judged).includes("problem engine-builds");
    });
    assert.deepEqual(
      stops.map(([setting]) => setting),
      ["bridge: none", "iptables: false", "ip-masq: false"],
    );
  });
  for (const name of ENGINES) {
    it(`accepts the recorded firewall rules of Docker ${name}`, () => {
      const lines = [...recorded(name), ...linesOf({ ...engine("29.0.0"), networks: networks() })];
      assert.deepEqual(bad(judgeFirewall(readFacts(lines.join("\n")))), []);
    });
  }
  it("reports a too new engine API only for the source-built Docker provider", () => {
    const speaks = facts({ ...engine("29.9.0"), "engine.speaks": "1.60 1.50" });
    assert.deepEqual(bad(judgeEngine(speaks, ["ports"], true)), ["problem engine-api"]);
    assert.deepEqual(bad(judgeEngine(speaks, ["ports"], false)), []);
  });

  it("accepts a missing engine if no selected lab needs Docker", () => {
    assert.deepEqual(judgeEngine(facts({ "engine.missing": "docker" }), ["namespaces"]), []);
  });

  it("checks the architecture, QEMU, KVM, memory and disk if practice nodes are VMs", () => {
    const vms = configOf({ overlay: { practiceNodes: "vm", nodes: 2 } });
    const judge = (changed: Facets, config = vms) =>
      bad(judgeWorkstation(config, host({ image: images(["overlay"]), ...changed })));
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

describe("the individual checks of lab doctor", () => {
  it("reports name, port, address and subnet conflicts, with the setting to change", () => {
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

  it("reports a component's failed check as a problem, and an unreadable one as skipped", () => {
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

  it("reports an unwritable /etc as read-only for root, and as missing root for a user", () => {
    const judge = (user: string) =>
      bad(
        judgeHost(facts({ user, "module.veth": "available", unwritable: "/etc" }), ["namespaces"]),
      );
    assert.deepEqual(judge("0 root"), ["problem read-only", "skipped firewall"]);
    assert.deepEqual(judge("1000 ann"), ["problem root", "skipped firewall"]);
  });

  describe("across several hosts", () => {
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

    it("reports two hosts with the same hostname or machine-id", () => {
      const found = bad(
        judgeDuplicateIdentities(
          ["a", "bb"].map((name) => known(name, { hostname: "vm", "machine-id": "1" })),
        ),
      );
      assert.deepEqual(found, ["problem hostname", "warning machine-id"]);
      assert.deepEqual(
        judgeDuplicateIdentities(
          ["a", "bb"].map((name) => known(name, { hostname: name, "machine-id": "" })),
        ),
        [],
      );
    });

    it("warns about a clock that is over 5 s off, allowing for the query's duration", () => {
      const at = (time: number) => bad(judgeClocks([known("a", { time: String(time) })])).join();
      for (const time of [995, 1001, 1007]) assert.equal(at(time), "");
      assert.equal(at(990), "warning clock");
      assert.equal(at(1012), "warning clock");
    });

    it("reports clock skew as a problem only if etcd would reject new certificates", () => {
      const at = (offset: number, days?: number) =>
        bad(judgeClocks([known("a", { time: String(1000 + offset) })], days)).join();
      assert.deepEqual([at(-7_200, 365), at(2 * 86_400, 1)], ["problem clock", "problem clock"]);
      for (const found of [at(-1_800, 365), at(7_200, 365), at(-7_200)])
        assert.equal(found, "warning clock");
      assert.deepEqual(bad(judgeClocks([known("a", { time: undefined })], 365)), ["skipped clock"]);
    });

    describe("the source address from which host 10.0.0.2 connects to its peers", () => {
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

      it("is suggested for dockernet:hosts if it differs and the host has no etcd member", () => {
        const found = judgeSources(["10.0.0.9", "10.0.0.9"]);
        assert.deepEqual(bad(found), ["problem source-address"]);
        assert.match(found[0]?.fix ?? "", /dockernet:hosts.* 10\.0\.0\.9$/);
      });

      it("gets a routing fix if the host has an etcd member or the address varies by peer", () => {
        const withMember = judgeSources(["10.0.0.9", "10.0.0.9"], { certificate: "etcd" });
        assert.deepEqual(routedPeers(withMember), ["10.0.0.1", "10.0.0.3"]);
        assert.deepEqual(routedPeers(judgeSources(["10.0.0.2", "10.0.0.9"])), ["10.0.0.3"]);
      });

      it("is not reported if the host lacks its configured address altogether", () => {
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
    const judged = (mtu: number, seen: readonly string[], to = other) =>
      peerJudged(mtu, seen, to).findings;
    const peerJudged = (mtu: number, seen: readonly string[], to = other) => {
      const needs = {
        ports: hostPortsOf("overlay", { clientPort: 2379, peerPort: 2380 }),
        overlay: { lab: "overlay", mtu: Math.min(mtu, 1500) },
      };
      return judgePeer(
        facts({ "10.0.0.1": seen }),
        known("bb", { address: `10.0.0.2 ${mtu}` }),
        to,
        needs,
      );
    };

    it("reports the path MTU as skipped without ping only if the host needs no engine", () => {
      const from = known("bb", {});
      const levelWith = (labs: PlannedHost["labs"]) => {
        const answers = facts({ "10.0.0.1": ["whole no-ping"] });
        return judgePeer(answers, { ...from, host: { ...from.host, labs } }, other, {
          ports: {},
        }).findings[0]?.level;
      };
      assert.deepEqual([levelWith(["etcd", "swarm"]), levelWith(["etcd"])], ["ok", "skipped"]);
    });

    it("knows that etcd once had a quorum only if the state has the quorum resource", () => {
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

    it("warns if the path MTU to a peer is smaller than the interface's MTU", () => {
      assert.deepEqual(judge(1500, ["whole 1500", ...quiet]), []);
      assert.deepEqual(judge(9000, ["whole 9000", ...quiet]), []);
      assert.deepEqual(judge(9000, ["whole 1500", ...quiet]), ["warning mtu"]);
      assert.deepEqual(judge(1500, ["whole 1450", ...quiet]), ["warning mtu"]);
      assert.deepEqual(judge(1460, ["whole 1460", ...quiet]), []);
      assert.deepEqual(judge(1500, ["whole 0", ...quiet]), ["skipped mtu"]);
    });

    it("treats open and refused ports as reachable, and reports ports that time out", () => {
      const silent = quiet.map((line) => line.replace(/ .*/, " silent"));
      const before = judge(1500, ["whole 1500", ...silent]);
      assert.deepEqual(
        before.map((line) => line.split(" ")[0]),
        ["problem", "problem", "problem", "warning", "warning"],
      );
      const store = known("a", { ...engine("20.10.24"), "engine.store": "etcd://x 10.0.0.1:2375" });
      const after = peerJudged(
        1500,
        ["whole 1500", ...quiet.slice(0, 3), ...silent.slice(3)],
        store,
      );
      assert.deepEqual(bad(after.findings), []);
      assert.deepEqual(
        after.usedPorts.map(({ port }) => port),
        ["udp/7946", "udp/4789"],
      );
      assert.equal(judge(1500, ["whole 1500"]).length, 5, "a host without bash");
    });

    it("counts the datagrams to each used port by itself, so that no port hides another's loss", async () => {
      let count = 0;
      const end = (name: string, address: string) => ({
        name,
        address,
        async run(script: string) {
          if (/^arrivals \S+ \|/m.test(script)) return `arrivals ${count}`;
          const [, port] = /^send_datagrams \S+ (\d+)/m.exec(script) ?? [];
          if (port === "7946") count += 100;
          return port === "4790" ? undefined : "10.0.0.1 sent 100";
        },
      });
      const path = { from: end("bb", "10.0.0.2"), to: end("a", "10.0.0.1"), use: "a test" };
      const ports = ["udp/4789", "udp/7946", "udp/4790"].map((port) => ({ ...path, port }));
      assert.deepEqual(
        (await judgeUsedPorts(ports)).map(({ level, id, on }) => `${level} ${id} ${on}`),
        ["problem peer-port bb", "ok peer-port bb", "skipped peer-port bb"],
      );
    });

    it("advises the start of a practice node for a dead login, but not for a dropped port", () => {
      const found = ["ssh", "peer-port"].map((id) => problem(id, "", "its own"));
      assert.deepEqual(
        lowerToWarnings(found, "start").map(({ fix }) => fix),
        ["start", "its own"],
      );
    });

    it("suggests a rule that opens a blocked port for the peer host only", () => {
      const [, closed] = judged(1500, ["whole 1500", "tcp/2379 silent"]);
      assert.equal(
        closed?.fix,
        "on a: iptables -I INPUT -s 10.0.0.2 -p tcp --dport 2379 -j ACCEPT",
      );
    });

    it("leaves a port to up if dockernet's guard has not admitted a new host yet", () => {
      const guarded = known("a", {
        ...engine("20.10.24"),
        iptables: "iptables v1.8.9 (nf_tables)",
        "rules.nft": [
          "*filter",
          ":INPUT ACCEPT [0:0]",
          "-A INPUT -j dockernet-guard",
          "-A dockernet-guard -p tcp -m tcp --dport 7946 -j DROP",
        ],
      });
      const withSilent = (port: string) =>
        judge(1500, ["whole 1500", ...quiet, `${port} silent`], guarded);
      assert.deepEqual(
        [withSilent("tcp/7946"), withSilent("tcp/2379")],
        [[], ["problem peer-port"]],
      );
    });

    it("also opens a blocked port for the peer's actual source address if it differs", () => {
      const [, closed] = judged(1500, ["whole 1500", "tcp/2379 silent", "source 10.0.0.9"]);
      assert.deepEqual(closed?.fix?.match(/(?<=-s )\S+/g), ["10.0.0.2", "10.0.0.9"]);
    });

    it("accepts 3 etcd members, and reports that 2 members tolerate no failure", () => {
      assert.equal(judgeClusterSize(3).level, "ok");
      assert.match(judgeClusterSize(2).what, /^2 members tolerate 0 failures/);
    });
  });

  it("requires a passphrase only for a file backend without another secrets provider", () => {
    const folder = "file:///state";
    const judge = (backend: string, env: NodeJS.ProcessEnv, provider?: string) =>
      bad(judgePassphraseGiven(backend, provider, env)).length;
    assert.equal(judge(folder, { PULUMI_CONFIG_PASSPHRASE: "" }), 0);
    assert.equal(judge(folder, { PULUMI_CONFIG_PASSPHRASE_FILE: "/etc/hostname" }), 0);
    assert.equal(judge(folder, {}), 1);
    assert.equal(judge(folder, { PULUMI_CONFIG_PASSPHRASE_FILE: "/nowhere" }), 1);
    assert.equal(judge(folder, {}, "awskms"), 0);
    assert.equal(judge("https://api.pulumi.com", {}), 0);
  });
});

describe("lab doctor on the requirements of Pulumi", () => {
  it("accepts the correct passphrase, even an empty one, and reports a wrong one", async () => {
    // Pulumi 3.259 wrote this salt for an empty passphrase.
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

  it("accepts folders that are writable or can be created, and reports /proc", () => {
    assert.deepEqual(bad(judgeWritable([tmpdir(), join(tmpdir(), "not", "yet")])), []);
    assert.deepEqual(bad(judgeWritable(["/proc"])), ["problem writable"]);
  });
});

describe("lab doctor", () => {
  const folder = scratchFolder();

  it("parses pulumi config output, and reports a bad setting as a preview would", () => {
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

  it("works out which labs run on the workstation and which on each host", () => {
    const practice = configOf({ namespaces: { host: "docker-node1" } });
    assert.deepEqual(labsOnWorkstation(practice), COMPATIBLE_LABS);
    assert.deepEqual(
      labsRunAsCurrentUser(practice),
      COMPATIBLE_LABS.filter((lab) => lab !== "namespaces"),
    );
    assert.deepEqual(labsOn(practice, "docker-node1"), ["namespaces", "overlay"]);
    const keyFile = join(folder, "key");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);
    const hosts = [{ name: "a", address: "10.0.0.1", hostKey: HOST_KEY, keyFile }];
    const own = configOf({ hosts, namespaces: { host: "a" } });
    assert.ok(!labsRunAsCurrentUser(own).includes("namespaces"));
    assert.deepEqual(
      labsOnWorkstation(own),
      COMPATIBLE_LABS.filter((lab) => lab !== "namespaces" && lab !== "overlay"),
    );
    assert.deepEqual(labsOn(own, "a"), ["namespaces", "overlay"]);
  });

  it("prints the worst findings first with their fixes, and ok findings only on request", () => {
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
