import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readCertificates } from "../../../components/etcd/certificates/certificateText.ts";
import { withVerbs } from "../../../components/host/script/verbs.ts";
import * as components from "../../../components/index.ts";
import { assignments, readScript } from "../../../components/internal/shell/scriptText.ts";
import { recordResources, settled } from "../../support/stacks/registered.ts";

const host = {
  kind: "ssh",
  connection: { host: "10.0.0.1", privateKey: "k", hostKey: "ssh-ed25519 AAAA" },
};
const member = (at: number, more = {}) => ({
  host,
  address: `10.0.0.${at}`,
  memberName: `m${at}`,
  ...more,
});
const node = (at: number, more = {}) => ({
  host,
  address: `10.0.0.${at}`,
  nodeName: `n${at}`,
  role: "manager",
  ...more,
});
const eight = (make: (at: number) => object) => [1, 2, 3, 4, 5, 6, 7, 8].map((at) => make(at));
const archive = (version: string, more = {}) => ({
  kind: "archive",
  version,
  sha256: { amd64: "0".repeat(64) },
  ...more,
});
const end = (address: string, name = "veth") => ({
  namespace: `n${address.at(-4)}`,
  interface: name,
  address,
});
const first = end("192.168.1.1/24");
const secret = { name: "token", content: "b" };
const network = { networkName: "n", subnet: "172.30.5.0/24" };
const volume = { name: "rows", path: "/data" };
const inSwarm = { manager: host, clusterId: "c1" };
/** Returns real certificates, because components check that each certificate matches its key. */
function issueCertificates() {
  const script = new URL("../../../components/etcd/certificates/certificates.sh", import.meta.url);
  const variables = { MEMBERS: "NAME 127.0.0.1", ROTATION: "", DAYS: "1", TOKEN: "t" };
  const input = `${assignments(variables)}\n${withVerbs(readScript(script))}`;
  return readCertificates(execFileSync("sh", ["-s", "--", "up"], { input, encoding: "utf8" }));
}
const { ca, client, members: issued } = issueCertificates();
const credentials = {
  caCertificate: ca,
  clientCertificate: client.certificate,
  clientKey: client.key,
};
const LARGE = "hush".repeat(2 ** 15);
const LONG = "sixteen-bytes-ab";

/** A test case: invalid arguments, and the text that the error message must contain. */
type Row = readonly [wrong: object, named: string];
const RESERVED: Row = [{ subnet: "240.0.0.0/24" }, "240.0.0.0/4"];
const notAmounts = (argsOf: (value: number) => object): Row[] =>
  [-1, Number.NaN, Infinity, 1e21].map((value) => [argsOf(value), String(value)]);
const notWhole = (name: string): Row[] => [
  [{ [name]: 1.5 }, "1.5"],
  ...notAmounts((value) => ({ [name]: value })),
];
const OVERLAY: readonly Row[] = [
  [{ networkName: "-demo" }, "-demo"],
  [{ subnet: "10.10.0.1/24" }, "10.10.0.0/24"],
  [{ labels: { a: "b c" } }, "label"],
];
const ON_A_HOST: readonly Row[] = [
  RESERVED,
  [{ gateway: "172.30.6.1" }, "172.30.6.1"],
  [{ ipRange: "172.30.4.0/23" }, "172.30.4.0/23"],
];

/** For each component: valid arguments, followed by overrides that the component must refuse. */
const REFUSALS: Record<string, readonly [object, ...Row[]]> = {
  BridgeNetwork: [
    network,
    ...ON_A_HOST,
    [{ ipv6: "fd00:1::1/64" }, "fd00:1::/64"],
    [{ ipv6: "172.30.7.0/24" }, "172.30.7.0/24"],
    [{ subnet: undefined, gateway: "172.30.5.1" }, "gateway"],
  ],
  MacvlanNetwork: [
    { ...network, parent: "eth1", ipRange: "172.30.5.64/26" },
    ...ON_A_HOST,
    [{ parent: LONG }, LONG],
    [{ mode: "passthru" }, "passthru"],
  ],
  Reachability: [
    { from: "a", to: "b", port: 80, expect: "open", image: "sha256:0" },
    [{ port: 0 }, "port"],
    [{ port: 80.5 }, "80.5"],
    [{ expect: "closed" }, "closed"],
  ],
  PracticeNode: [
    {
      containerName: "node1",
      image: "sha256:0",
      network: "lan",
      address: "10.0.0.1",
      userKey: { file: "/keys/id", publicKey: "ssh-ed25519 AAAA", privateKey: "k" },
    },
    ...notWhole("readyTimeoutSec"),
    [{ slowness: 0.5 }, "0.5"],
    [{ slowness: Number.NaN }, "slowness"],
  ],
  OutsideHost: [
    { containerName: "outside", image: "sha256:0", subnet: "10.9.0.0/30", interface: "veth" },
    RESERVED,
    ...notWhole("port"),
    [{ interface: LONG }, LONG],
  ],
  Container: [
    { containerName: "web", image: "sha256:0", network: "net" },
    [{ job: true, restart: "always" }, "restart"],
    [{ job: true, healthcheck: "true" }, "health"],
    [{ readOnly: true, secrets: [secret] }, "readOnly"],
    [{ secrets: [{ ...secret, name: "../a" }] }, "../a"],
    [{ secrets: [secret, secret] }, "token"],
    [{ readOnly: true, files: [{ target: "/a", content: "hush" }] }, "readOnly"],
    [{ files: [{ target: "etc/a", content: "hush" }] }, "etc/a"],
    [{ restartRetries: 3 }, "on-failure"],
    [{ network: "host", networks: [{ name: "back" }] }, "host"],
    [{ publish: { port: 70_000, containerPort: 80 } }, "70000"],
    [{ ports: [{ port: 90, lastPort: 80, containerPort: 1 }] }, "80"],
    [{ ports: [{ port: 1, lastPort: 65_535, containerPort: 1 }] }, "1024"],
    [{ mounts: [{ source: "/etc", target: "/etc" }] }, "bind"],
    [{ mounts: [{ type: "bind", source: "data", target: "/data" }] }, "source"],
    [{ mounts: [{ target: "data" }] }, "target"],
  ],
  HostScript: [
    {
      host: { ...host, bootSec: 1.5, slowness: 1.5 },
      script: new URL("../../support/hosts/file.sh", import.meta.url),
      timeoutSec: 1.5,
    },
    [{ timeoutSec: Number.NaN }, "timeoutSec"],
    [{ timeoutSec: -1 }, "timeoutSec"],
    [{ script: "missing.sh" }, "missing.sh"],
    ...notAmounts((bootSec) => ({ host: { ...host, bootSec } })),
    ...notAmounts((slowness) => ({ host: { ...host, slowness } })),
  ],
  NetworkNamespace: [{ namespace: "a" }, [{ namespace: "a/b" }, "a/b"]],
  VethPair: [
    { ends: [first, end("192.168.1.2/24")] },
    [{ ends: [end("240.0.0.1/24"), end("240.0.0.2/24")] }, "240.0.0.0/4"],
    [{ ends: [first, end("192.168.1.2/24", LONG)] }, LONG],
    ...["192.168.2.2/24", "192.168.1.2"].map(
      (address): Row => [{ ends: [first, end(address)] }, address],
    ),
    ...[67, 65_536, 1500.5].map((mtu): Row => [{ mtu }, String(mtu)]),
  ],
  EtcdCluster: [
    {
      members: [
        member(1),
        member(2),
        member(3, { address: "10.0.0.1", clientPort: 2381, peerPort: 2382 }),
      ],
      flags: { "snapshot-count": "5000" },
    },
    ...notWhole("quorumTimeoutSec"),
    ...notWhole("certificateDays"),
    [{ members: [] }, "0"],
    [{ members: undefined }, "hosts"],
    [{ hosts: { a: host } }, "hosts"],
    [{ clientPort: 2479 }, "clientPort"],
    [{ members: undefined, hosts: { a: host }, memberPrefix: "a b" }, "a b"],
    [{ members: eight(member) }, "8"],
    [{ members: [member(1), member(2, { memberName: "m1" })] }, "m1"],
    [{ members: [member(1), member(2, { address: "10.0.0.1" })] }, "10.0.0.1:2379"],
    [{ members: [member(1, { clientPort: 2380 })] }, "10.0.0.1:2380"],
    [{ members: [member(1, { memberName: "a,b" })] }, "a,b"],
    [{ members: [member(1, { address: "node1" })] }, "node1"],
    [{ members: [member(1, { peerPort: 65_536 })] }, "65536"],
    [{ tokenPrefix: "a b" }, "token"],
    ...["1", "0h", "1d", "-1h", "1h30m", "", "1h --debug"].map(
      (compaction): Row => [{ compaction }, "compaction"],
    ),
    ...["auto-compaction-mode", "auto-compaction-retention"].map(
      (flag): Row => [{ compaction: "off", flags: { [flag]: "1" } }, flag],
    ),
    [{ metricsPort: 0 }, "65535"],
    [{ metricsPort: 2379 }, "10.0.0.1:2379"],
    [{ metricsPort: 9000 }, "10.0.0.1:9000"],
    [
      { members: [member(1, { metricsPort: 9000 })], flags: { "listen-metrics-urls": "x" } },
      "listen-metrics-urls",
    ],
    ...["root", "etcd-member", "etcd-client", "Root", "a b", "a/b", "..", "a\nO = b"].map(
      (client): Row => [{ clients: [client] }, "client"],
    ),
    [{ clients: ["shop", "shop"] }, "shop"],
    [{ clients: ["shop"], tls: false }, "TLS"],
    [{ rotation: "a b" }, "rotation"],
    [{ certificateDays: 0 }, "3650"],
    ...["data-dir", "initial-cluster", "name", "listen-client-urls", "enable-v2", "--debug"].map(
      (flag): Row => [{ flags: { [flag]: "x" } }, flag],
    ),
    [{ flags: { debug: "$(reboot)" } }, "$(reboot)"],
    ...["3.6.0", "3.2.32", "4.0.0", "3.4", "latest"].map(
      (version): Row => [{ source: archive(version) }, version],
    ),
    ...["3.7.0", "3.2.31"].map(
      (version): Row => [{ source: archive(version), enableV2: false }, version],
    ),
    [{ source: archive("3.5.21", { sha256: { amd64: "abc" } }) }, "abc"],
    [{ source: archive("3.5.21", { sha256: {} }) }, "amd64"],
    [{ source: archive("3.4.27", { sha256: undefined }) }, "arm64"],
    [{ source: archive("3.5.21", { url: "ftp://a/b" }) }, "ftp://a/b"],
  ],
  ClusterStoreEngine: [
    {
      host,
      endpoint: "https://10.0.0.1:2379",
      clusterToken: "t",
      address: "10.0.0.1",
      peers: ["10.0.0.2", "10.0.1.0/24"],
      ...credentials,
    },
    [{ peers: undefined }, "peers"],
    [{ peers: ["10.0.0.2/24"] }, "10.0.0.0/24"],
    [{ peers: ["node2"] }, "node2"],
    [{ address: "198.51.100.1" }, "acceptClearTraffic"],
    ...notWhole("advertisePort"),
    [{ address: "eth0" }, "eth0"],
    [{ listen: ["0.0.0.0:2375"] }, "0.0.0.0:2375"],
    [{ endpoint: "http://10.0.0.1:2379" }, "https"],
    [
      { caCertificate: undefined, clientCertificate: undefined, clientKey: undefined },
      "caCertificate",
    ],
    [{ clientKey: "" }, "key"],
    [{ clientKey: issued.NAME?.key }, "etcd-client"],
    [{ clientKey: "hush" }, "PEM"],
    [{ clientCertificate: client.certificate.slice(0, 200) }, "PEM"],
    [{ caCertificate: issued.NAME?.certificate }, "etcd-member"],
  ],
  OverlayNetwork: [
    { ...network, engines: [{ host, store: "etcd://10.0.0.1:2379" }], clusterToken: "t" },
    ...OVERLAY,
    RESERVED,
    [{ engines: [] }, "engine"],
  ],
  SwarmCluster: [
    { nodes: [node(1)], dataPort: 4789, pools: ["10.20.0.0/16"] },
    [{ nodes: [node(1, { role: "worker" })] }, "manager"],
    [{ nodes: eight(node) }, "8"],
    [{ hosts: { a: host } }, "hosts"],
    [{ nodes: undefined, hosts: { a: { ...host, privateAddress: "eth1" } } }, "eth1"],
    [{ nodes: [node(1), node(2, { nodeName: "n1" })] }, "n1"],
    [{ nodes: [node(1), node(2, { address: "10.0.0.1" })] }, "10.0.0.1"],
    [{ nodes: [node(1, { nodeName: "a b" })] }, "a b"],
    [{ nodes: [node(1, { address: "eth0" })] }, "eth0"],
    [{ nodes: [node(1, { labels: { a: "b c" } })] }, "b c"],
    ...notWhole("readyTimeoutSec"),
    [{ dataPort: 80 }, "1024"],
    [{ pools: ["10.20.0.0/25"] }, "10.20.0.0/25"],
    [{ pools: ["127.0.0.0/16"] }, "loopback"],
    [{ poolPrefix: 30 }, "/29"],
  ],
  SwarmNetwork: [{ ...network, ...inSwarm }, ...OVERLAY, [{ mtu: 100 }, "576"]],
  SwarmService: [
    { serviceName: "web", image: "sha256:0", ...inSwarm },
    [{ serviceName: "a b" }, "a b"],
    [{ manager: undefined }, "cluster"],
    [{ dataNode: "a" }, "volume"],
    [{ volume, dataNode: "a b" }, "a b"],
    [{ volume, dataNode: "a", volumePerNode: true }, "volumePerNode"],
    [{ volume, replicas: 2, maxPerNode: 1 }, "volumePerNode"],
    ...notWhole("healthTimeoutSec"),
    ...notWhole("maxPerNode"),
    ...notAmounts((delaySec) => ({ update: { delaySec } })),
    ...notAmounts((memory) => ({ memory })),
    [{ rollback: { parallelism: 1.5 } }, "parallelism"],
    [{ replicas: 0 }, "replica"],
    [{ publish: [{ port: 0, containerPort: 80 }] }, "65535"],
    [{ publish: [{ port: 80, containerPort: 80, mode: "ingress" }] }, "vip"],
    [{ environment: { BLOB: LARGE } }, "128 KiB in BLOB"],
    [{ command: ["echo", LARGE] }, "command"],
    [{ entrypoint: [LARGE] }, "entrypoint"],
    [{ healthcheck: LARGE }, "healthcheck"],
    [{ publish: [{ port: 6379, containerPort: 6379 }] }, "0.0.0.0"],
    [{ publish: [{ address: "127.0.0.1", port: 6379, containerPort: 6379 }] }, "0.0.0.0"],
    [{ constraints: ["ssd"] }, '"ssd"'],
    [{ rollback: { failureAction: "rollback" } }, "rollback"],
    [{ stopGraceSec: -1 }, "-1"],
    [{ job: true, restart: "always" }, "job"],
    [{ mounts: [{ target: "data" }] }, '"data"'],
    [{ mounts: [{ target: "/data" }] }, "removeVolumes"],
    [
      { mounts: [{ type: "bind", source: "/srv", target: "/d" }], replicas: 2, maxPerNode: 1 },
      "readOnly",
    ],
  ],
};

describe("a component with invalid arguments", () => {
  for (const [name, [right, ...rows]] of Object.entries(REFUSALS)) {
    it(`${name} throws an error that names the bad value, leaks no secret, and creates nothing`, async () => {
      const Component = Reflect.get(components, name);
      const seen = await recordResources();
      for (const [wrong, named] of rows) {
        // Some versions of Node.js hang while Pulumi formats a stack trace (see withFixedMessage).
        const isRefusal = ({ name, message, stack }: Error) =>
          name === "Error" &&
          stack === message &&
          message.includes(named) &&
          !message.includes("hush");
        assert.throws(
          () => new Component("wrong", { ...right, ...wrong }),
          isRefusal,
          JSON.stringify(wrong),
        );
      }
      await settled(seen);
      assert.equal(seen.filter(({ custom }) => custom).length, 0);
      new Component("right", right);
      await settled(seen);
      assert.ok(seen.some(({ custom }) => custom));
    });
  }
});
