import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import * as pulumi from "@pulumi/pulumi";
import {
  DEFAULT_VERSION,
  etcdArchive,
  evenSizeWarning,
  failureTolerance,
  sourceProblem,
} from "../../../../components/etcd/args/settings.ts";
import { EtcdCluster, type EtcdClusterArgs } from "../../../../components/etcd/EtcdCluster.ts";
import type { Host } from "../../../../components/host/HostScript.ts";
import {
  ClusterStoreEngine,
  type ClusterStoreEngineArgs,
} from "../../../../components/overlay/ClusterStoreEngine.ts";
import { OverlayNetwork } from "../../../../components/overlay/OverlayNetwork.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  resolved,
  settled,
  textOf,
} from "../../../support/stacks/registered.ts";

const REMOTE = "command:remote:Command";
const LOCAL = "command:local:Command";
const SHA256 = "0".repeat(64);
const host = (address: string): Host => ({
  kind: "ssh",
  connection: { host: address, privateKey: "k", hostKey: "ssh-ed25519 AAAA" },
});
const member = (number: number) => ({
  host: host(`192.168.174.14${number}`),
  address: `192.168.174.14${number}`,
  memberName: `docker-node${number}`,
});
const members = (size: number) => Array.from({ length: size }, (_, index) => member(index + 1));

describe("etcd, engines with a cluster store, and overlay networks", () => {
  let seen: Registered[];
  let warnings: string[];
  const { warn } = console;
  beforeEach(async () => {
    seen = await recordResources();
    warnings = [];
    // Under Pulumi's mocks, pulumi.log.warn writes to console.warn.
    console.warn = (text: string) => warnings.push(text);
  });
  afterEach(() => {
    console.warn = warn;
  });
  const scriptOf = (name: string) => textOf(inputsOf(seen, REMOTE, name).stdin);
  const cluster = (args: Partial<EtcdClusterArgs> = {}) =>
    new EtcdCluster("etcd", { members: members(2), ...args });

  it("a cluster of n members tolerates the loss of a minority, and an even size causes a warning", () => {
    assert.deepEqual([1, 2, 3, 4, 5, 6, 7].map(failureTolerance), [0, 0, 1, 1, 2, 2, 3]);
    assert.deepEqual([1, 2, 3, 4, 5, 6, 7].filter(evenSizeWarning), [2, 4, 6]);
  });

  it("a slow host lengthens every member's election timeout and heartbeat, unless flags set them", async () => {
    const first = member(1);
    const second = member(2);
    const slow = { ...second, host: { ...second.host, slowness: 6 } as Host };
    const flagsOf = async (args: Partial<EtcdClusterArgs>) => {
      seen = await recordResources();
      cluster({ compaction: "off", ...args });
      await settled(seen);
      return /^FLAGS='(.*)'$/m.exec(scriptOf("etcd-docker-node1"))?.[1];
    };
    assert.equal(await flagsOf({ members: [first, second] }), "");
    assert.equal(
      await flagsOf({ members: [first, slow] }),
      "--election-timeout=6000 --heartbeat-interval=600",
    );
    const flags = { "election-timeout": "9000" };
    assert.equal(
      await flagsOf({ members: [first, slow], flags }),
      "--election-timeout=9000 --heartbeat-interval=600",
    );
  });

  it("a flag for the compaction wins over the default, and a secret flag leaves the roster readable", async () => {
    cluster({ flags: pulumi.secret({ "auto-compaction-retention": "72" }) });
    await settled(seen);
    assert.match(scriptOf("etcd-docker-node1"), /^FLAGS='--auto-compaction-retention=72'$/m);
    assert.match(String(inputsOf(seen, LOCAL, "etcd-roster").stdin), /^DEFAULT_COMPACTION='off'$/m);
  });

  it("a member's metricsPort wins over the cluster's, and a member without any has no target", async () => {
    const mixed = [member(1), { ...member(2), metricsPort: 9000 }];
    const targetsOf = (name: string, metricsPort?: number) =>
      resolved(new EtcdCluster(name, { members: mixed, metricsPort }).metricsTargets);
    assert.deepEqual(await targetsOf("a", 2381), ["192.168.174.141:2381", "192.168.174.142:9000"]);
    assert.deepEqual(await targetsOf("b"), ["192.168.174.142:9000"]);
    await settled(seen);
  });

  it("only a cluster with clients and the v2 API closes that API", async () => {
    for (const [args, locks] of [
      [{ clients: ["shop"] }, "yes"],
      [{ clients: ["shop"], enableV2: false }, "no"],
      [{}, "no"],
    ] as const) {
      seen = await recordResources();
      cluster(args);
      await settled(seen);
      assert.match(scriptOf("etcd-quorum"), new RegExp(`^LOCKS_V2='${locks}'$`, "m"));
    }
  });

  it("a cluster accepts etcd 3.6 if the v2 API is disabled", async () => {
    cluster({
      source: { kind: "archive", version: "3.6.0", sha256: { amd64: SHA256 } },
      enableV2: false,
    });
    await settled(seen);
    assert.match(scriptOf("etcd-docker-node1"), /^V2='no'\nVERSION='3\.6\.0'$/m);
  });

  it("an archive of a known release needs no checksum", () => {
    for (const version of ["3.5.21", DEFAULT_VERSION]) {
      const { amd64, arm64 } = etcdArchive({ version }).sha256;
      assert.match(`${amd64} ${arm64}`, /^[0-9a-f]{64} [0-9a-f]{64}$/);
      assert.equal(sourceProblem({ kind: "archive", version }), undefined);
      const sha256 = { amd64: SHA256 };
      assert.deepEqual(etcdArchive({ version, sha256 }).sha256, sha256);
    }
  });

  it("EtcdCluster starts its members with one token, and checks the quorum on the first one", async () => {
    cluster({
      flags: { b: "2", a: "1" },
      source: { kind: "archive", version: "3.5.21", sha256: { arm64: SHA256 } },
    });
    await settled(seen);
    const initial =
      "docker-node1=https://192.168.174.141:2380,docker-node2=https://192.168.174.142:2380";
    assert.deepEqual(inputsOf(seen, LOCAL, "etcd-creation").triggers, ["etcd-cluster"]);
    const triggersOf = (member: string) => inputsOf(seen, REMOTE, member).triggers as string[];
    const [, , token = ""] = triggersOf("etcd-docker-node1");
    assert.match(token, /^etcd-cluster-[0-9a-f]{12}$/);
    assert.deepEqual(triggersOf("etcd-docker-node2"), ["192.168.174.142", "docker-node2", token]);
    const second = scriptOf("etcd-docker-node2");
    assert.match(second, new RegExp(`^MEMBERS='${initial}'$`, "m"));
    assert.match(
      second,
      /^FLAGS='--a=1 --auto-compaction-mode=periodic --auto-compaction-retention=1h --b=2'$/m,
    );
    assert.match(second, /^V2='yes'$/m);
    assert.match(
      second,
      /^URL='https:\/\/github\.com\/etcd-io\/etcd\/releases\/download\/v3\.5\.21\/etcd-v3\.5\.21-linux-\{arch\}\.tar\.gz'$/m,
    );
    assert.match(second, /^SHA256_AMD64=''\nSHA256_ARM64='0{64}'$/m);
    assert.match(
      scriptOf("etcd-quorum"),
      /^PEERS='docker-node1 https:\/\/192\.168\.174\.141:2379 https:\/\/192\.168\.174\.141:2380\ndocker-node2 /m,
    );
  });

  it("EtcdCluster issues its own certificates by default, and none with tls: false", async () => {
    const own = cluster();
    const plain = new EtcdCluster("plain", { members: members(2), tls: false });
    await settled(seen);
    const second = scriptOf("etcd-docker-node2");
    for (const [variable, text] of Object.entries({
      CA: "CERT",
      CERTIFICATE: "CERT",
      KEY: "PRIVATE KEY",
    })) {
      assert.match(second, new RegExp(`^${variable}='-----BEGIN ${text}`, "m"));
      assert.match(scriptOf("plain-docker-node2"), new RegExp(`^${variable}=''$`, "m"));
    }
    assert.equal(
      await resolved(own.clientUrls.apply((urls) => urls["docker-node1"])),
      "https://192.168.174.141:2379",
    );
    assert.equal(
      await resolved(plain.peerUrls.apply((urls) => urls["docker-node1"])),
      "http://192.168.174.141:2380",
    );
    assert.deepEqual(
      await Promise.all([own.caCertificate, own.clientKey].map((each) => pulumi.isSecret(each))),
      [false, true],
    );
    assert.equal(await resolved(plain.clientCertificate), "");
    assert.deepEqual(
      seen.filter(({ name }) => name.includes("certificates")).map(({ name }) => name),
      ["etcd-certificates"],
    );
  });

  it("EtcdCluster's quorum output gives the members, the quorum size and the failure tolerance", async () => {
    const { quorum } = cluster({ members: members(3) });
    assert.equal(
      await resolved(quorum),
      "3 members (docker-node1, docker-node2, docker-node3): quorum 2, tolerates 1 failure",
    );
  });

  it("a member whose host is marked gone is dropped, and the next member checks the quorum", async () => {
    const [first, ...others] = members(3) as [ReturnType<typeof member>, ReturnType<typeof member>];
    const gone = { ...first, host: { ...first.host, gone: true } as Host };
    const { quorum } = cluster({ members: [gone, ...others] });
    await settled(seen);
    assert.equal(
      await resolved(quorum),
      "2 members (docker-node2, docker-node3): quorum 2, tolerates 0 failures",
    );
    assert.match(scriptOf("etcd-quorum"), /^NAME='docker-node2'$/m);
    assert.match(
      scriptOf("etcd-docker-node3"),
      /^MEMBERS='docker-node2=[^,]*,docker-node3=[^,]*'$/m,
    );
    assert.match(scriptOf("etcd-docker-node3"), /^PEERS='docker-node3 .*\ndocker-node1 /m);
  });

  it("the cluster token is kept across updates, and regenerated when its prefix changes", () => {
    const drawn = (prefix: string, last: string) =>
      spawnSync("sh", ["-c", ". ./creation.sh; up"], {
        cwd: new URL("../../../../components/etcd/scripts/", import.meta.url),
        env: { ...process.env, PREFIX: prefix, PULUMI_COMMAND_STDOUT: last },
        encoding: "utf8",
      }).stdout.trim();
    const token = drawn("etcd", "");
    assert.match(token, /^etcd-[0-9a-f]{12}$/);
    assert.equal(drawn("etcd", token), token);
    assert.match(drawn("other", token), /^other-/);
  });

  it("EtcdCluster warns about an even number of members, but still creates the cluster", async () => {
    for (const size of [2, 3]) new EtcdCluster(`etcd${size}`, { members: members(size) });
    await settled(seen);
    assert.deepEqual(warnings, [`warning: [runtime] etcd cluster etcd2: ${evenSizeWarning(2)}`]);
    assert.ok(scriptOf("etcd2-docker-node2") && scriptOf("etcd3-docker-node3"));
  });

  const engine = (args: Partial<ClusterStoreEngineArgs> = {}) =>
    new ClusterStoreEngine("engine", {
      host: host("192.168.174.141"),
      endpoint: "http://192.168.174.141:2379",
      clusterToken: "etcd-cluster-1",
      address: "192.168.174.141",
      peers: ["192.168.174.142"],
      ...args,
    });

  it("ClusterStoreEngine opens no extra socket by default, and is replaced only for a new host or cluster", async () => {
    engine();
    await settled(seen);
    assert.match(scriptOf("engine"), /^LISTEN=''\nOWNER='[^']+\/[^']+'\nPORT='2375'$/m);
    assert.deepEqual(inputsOf(seen, REMOTE, "engine").triggers, [
      "192.168.174.141",
      "etcd-cluster-1",
    ]);
  });

  it("ClusterStoreEngine warns about a TCP socket, which gives root access, but not a Unix socket", async () => {
    engine({ listen: ["tcp://0.0.0.0:2375", "unix:///run/other.sock"] });
    await settled(seen);
    assert.match(
      scriptOf("engine"),
      /^LISTEN='tcp:\/\/0\.0\.0\.0:2375 unix:\/\/\/run\/other\.sock'$/m,
    );
    assert.deepEqual(warnings.join().match(/\w+:\/\/\S+/g), ["tcp://0.0.0.0:2375"]);
  });

  it("OverlayNetwork is created on the first engine and looked up on every other one", async () => {
    const engines = members(3).map(({ host, address }) => ({
      host,
      address,
      store: `etcd://${address}:2379`,
    }));
    const labels = { "dockernet.stack": "practice", "dockernet.lab": "overlay" };
    new OverlayNetwork("demo", {
      networkName: "demo",
      subnet: "10.10.0.0/24",
      engines,
      clusterToken: "t",
      labels,
    });
    await settled(seen);
    const scripts = seen.filter(({ type }) => type === REMOTE).map(({ name }) => name);
    assert.deepEqual(scripts.sort(), [
      "demo",
      "demo-engine-2",
      "demo-engine-3",
      "demo-mtu-1",
      "demo-mtu-2",
    ]);
    assert.match(scriptOf("demo"), /^LABELS='dockernet\.lab=overlay\ndockernet\.stack=practice'$/m);
    assert.match(
      scriptOf("demo-engine-3"),
      /^ADDRESS='192\.168\.174\.143'\nADDRESSES='192\.168\.174\.141 192\.168\.174\.142 192\.168\.174\.143'$/m,
    );
    assert.match(scriptOf("demo-engine-3"), /^STORE='etcd:\/\/192\.168\.174\.143:2379'$/m);
  });
});
