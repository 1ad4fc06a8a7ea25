import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash, X509Certificate } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { EtcdCluster } from "../../../components/etcd/EtcdCluster.ts";
import type { EtcdSettings } from "../../../components/etcd/EtcdMember.ts";
import { HostScript } from "../../../components/host/HostScript.ts";
import { SshKey } from "../../../components/host/SshKey.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { ClusterStoreEngine } from "../../../components/overlay/ClusterStoreEngine.ts";
import { OverlayNetwork } from "../../../components/overlay/OverlayNetwork.ts";
import { PracticeNode } from "../../../components/practice/PracticeNode.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { messageOf } from "../../support/assertions.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { withShiftedDate } from "../../support/hosts/wrongClock.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

const IMAGE = new URL("../../support/hosts/image.sh", import.meta.url);
const NAMES = ["docker-node1", "docker-node2"] as const;
const DROP_IN = "/etc/systemd/system/docker.service.d/zz-dockernet-cluster-store.conf";
/**
 * Shell code that lists everything that EtcdCluster or ClusterStoreEngine could leave on a node.
 */
const TRACES = `ls -d /etc/systemd/system/*etcd* /etc/systemd/system/docker.service.d /etc/systemd/system/*.wants/*etcd* \
  /var/lib/dockernet* /etc/dockernet* /var/lib/private/*etcd* /usr/local/etcd* /usr/local/bin/* /var/log/dockernet* /run/dockernet* \
  /var/tmp/dockernet* /etc/docker/daemon.json* 2>/dev/null; cat /etc/docker/daemon.json; pgrep -a etcd;
  systemctl cat docker.service;
  tr '\\0' ' ' </proc/$(pidof dockerd)/cmdline; docker network ls --format '{{.Name}}'; docker info --format '{{.ClusterStore}} {{.LiveRestoreEnabled}}' 2>/dev/null`;

/** The iptables rule that drops traffic between etcd members in both directions. */
const PEERS = ["--protocol", "tcp", "--match", "multiport", "--ports", "2380", "--jump", "DROP"];

const DAY_SEC = 86_400;
/** Certificates that expire during a test must outlast the update that installs them. */
const EXPIRES_SEC = 90;

interface Options extends EtcdSettings {
  /**
   * The last layer that the test program declares. The layers, in order, are the practice nodes,
   * the etcd cluster, the engines that use the cluster, and the overlay network.
   */
  readonly until: "nodes" | "cluster" | "engines" | "network";
  readonly listen?: string[];
  readonly tokenPrefix?: string;
  readonly protect?: boolean;
  readonly quorumTimeoutSec?: number;
  /** True if the etcd cluster uses TLS. The default is false, as in the tutorial. */
  readonly tls?: boolean;
  readonly rotation?: string;
  readonly certificateDays?: number;
  /** Credentials that the engines receive instead of those that the etcd cluster issued. */
  readonly forged?: Partial<Credentials>;
}

interface Credentials {
  readonly caCertificate: string;
  readonly clientCertificate: string;
  readonly clientKey: string;
}

describe("an overlay network on Docker engines that use an etcd cluster as their cluster store", function () {
  this.timeout(300_000);
  const { name, subnet, work } = workshop("dockernet-etcd");
  const addresses = [hostAddress(subnet, 11), hostAddress(subnet, 12)] as const;
  const labels = { "dockernet.test": name };
  let stack: TestStack;
  let clean: string[];

  const program =
    ({ until, listen, protect, forged, tls = false, ...settings }: Options): PulumiFn =>
    async () => {
      const lan = new BridgeNetwork("lan", { networkName: name, subnet, labels });
      const image = new ServiceImage("node", { source: imageSource("node", "debian") }).imageId;
      const userKey = new SshKey("user-key", { file: join(work, "keys", "id_ed25519") });
      const common = { image, network: lan.networkName, userKey, labels };
      const node = (index: 0 | 1) => {
        const containerName = containers[index];
        const hostname = NAMES[index];
        const address = addresses[index];
        return new PracticeNode(`node${index + 1}`, {
          ...common,
          containerName,
          hostname,
          address,
        });
      };
      const first = node(0);
      // The SSH login on the second host is a non-root user with sudo, as on most cloud hosts.
      const hosts = [first.host, node(1).userHost] as const;
      const tiny = new HostScript("tiny", {
        host: first.host,
        script: IMAGE,
        variables: { NAME: "tiny" },
      });
      if (until === "nodes") return { image: tiny.stdout };

      const members = hosts.map((host, index) => ({
        host,
        address: addresses[index] ?? "",
        memberName: NAMES[index] ?? "",
      }));
      const cluster = new EtcdCluster("etcd", { members, tls, ...settings }, { protect });
      const { clientUrls, token, caCertificate, clientCertificate, clientKey } = cluster;
      if (until === "cluster") return { token, clientUrls };
      const credentials = { caCertificate, clientCertificate, clientKey, ...forged };

      const engines = hosts.map((host, index) => {
        const endpoint = clientUrls.apply((urls) => urls[NAMES[index] ?? ""] ?? "");
        const address = addresses[index] ?? "";
        const options = {
          host,
          endpoint,
          clusterToken: token,
          address,
          peers: [...addresses],
          listen: index === 0 ? listen : undefined,
        };
        return {
          host,
          store: new ClusterStoreEngine(`engine${index + 1}`, { ...options, ...credentials }).store,
        };
      });
      if (until === "engines") return { token, stores: engines.map(({ store }) => store) };

      const network = {
        networkName: "demo",
        subnet: "10.10.0.0/24",
        engines,
        clusterToken: token,
        labels,
      };
      const { networkId } = new OverlayNetwork("demo", network);
      return { token, clientUrls, networkId, image: tiny.stdout, ...credentials };
    };
  const containers = [`${name}-1`, `${name}-2`] as const;
  const on = (node: number, ...command: string[]) =>
    run("docker", ["exec", `${name}-${node}`, ...command]);
  const both = (...command: string[]) => Promise.all([on(1, ...command), on(2, ...command)]);
  const up = async (options: Options) => {
    const { stdout } = await stack.up({ program: program(options) });
    const outputs = await stack.outputs();
    return {
      values: Object.fromEntries(Object.entries(outputs).map(([key, { value }]) => [key, value])),
      stdout,
    };
  };
  const failure = (options: Options) => messageOf(stack.up({ program: program(options) }));
  /** Reads, on both nodes, the etcd key that the first test wrote. */
  const kept = () => both("env", "ETCDCTL_API=2", "etcdctl", "get", "/kept");
  const memberProcess = (node: number) => on(node, "pgrep", "-a", "etcd");

  before(async () => {
    stack = await inlineStack("etcd", "test", work);
    await up({ until: "nodes" });
    // Give only the first engine a daemon.json, to cover engines with and without custom settings.
    await on(1, "sh", "-c", `echo '{ "log-level": "info" }' >/etc/docker/daemon.json`);
    clean = await both("sh", "-c", TRACES);
  });
  after(() => stack.destroy());

  let token: string;
  let networkId: string;

  it("deploys two healthy members and one network that both engines see and etcd stores", async () => {
    const { values, stdout } = await up({ until: "network" });
    assert.match(stdout, /warning: etcd cluster etcd: 2 members tolerate 0 failures/);
    ({ token, networkId } = values);
    assert.match(token, /^etcd-cluster-[0-9a-f]{12}$/);
    assert.deepEqual(Object.keys(values.clientUrls), [...NAMES]);
    for (const health of await both("env", "ETCDCTL_API=2", "etcdctl", "cluster-health")) {
      assert.match(health, /^(member .* is healthy.*\n){2}cluster is healthy$/);
    }
    assert.deepEqual(await both("docker", "network", "inspect", "--format", "{{.Id}}", "demo"), [
      networkId,
      networkId,
    ]);
    for (const [index, address] of addresses.entries()) {
      const key = `http://${address}:2379/v2/keys/docker/network/v1.0/network/${networkId}`;
      assert.equal(
        JSON.parse(JSON.parse(await on(index + 1, "curl", "--silent", key)).node.value).name,
        "demo",
      );
    }
    await on(1, "env", "ETCDCTL_API=2", "etcdctl", "set", "/kept", "yes");
  });

  it("previews no changes after the first update", async () => {
    await unchanged({ stack }, { program: program({ until: "network" }) });
  });

  it("runs etcd with the tutorial's flags, as a systemd dynamic user", async () => {
    const [a, b] = addresses;
    assert.equal(
      (await memberProcess(1)).replace(/^\d+ /, ""),
      `/usr/bin/etcd --name docker-node1 --initial-advertise-peer-urls http://${a}:2380 --listen-peer-urls http://${a}:2380 ` +
        `--listen-client-urls http://${a}:2379,http://127.0.0.1:2379 --advertise-client-urls http://${a}:2379 ` +
        `--initial-cluster-token ${token} --initial-cluster docker-node1=http://${a}:2380,docker-node2=http://${b}:2380 ` +
        "--initial-cluster-state new --data-dir /var/lib/dockernet-etcd-docker-node1/data --enable-v2 " +
        "--auto-compaction-mode=periodic --auto-compaction-retention=1h",
    );
    for (const user of await both("sh", "-c", "ps -o uid= -p $(pidof etcd)"))
      assert.ok(Number(user) >= 61_184, user);
  });

  it("keeps bridge and overlay containers running when a new listen address restarts the engine, and rolls back an unusable address", async () => {
    await on(1, "docker", "run", "--detach", "--name", "on-bridge", "tiny");
    await on(1, "docker", "run", "--detach", "--name", "on-overlay", "--network", "demo", "tiny");
    const processes = () =>
      on(1, "docker", "inspect", "--format", "{{.State.Pid}}", "on-bridge", "on-overlay");
    const before = await processes();
    const { stdout } = await up({ until: "network", listen: ["tcp://127.0.0.1:2375"] });
    assert.match(stdout, /every client of tcp:\/\/127\.0\.0\.1:2375 has root access/);
    assert.match(
      await on(1, "curl", "--silent", "http://127.0.0.1:2375/info"),
      /"ClusterStore":"etcd:/,
    );
    assert.equal(await processes(), before);
    const said = await failure({ until: "network", listen: ["tcp://192.0.2.1:2375"] });
    assert.match(said, /last lines:.*restored/s);
    await up({ until: "network" });
    assert.equal(await processes(), before);
    await on(1, "docker", "rm", "--force", "on-overlay");
  });

  it("keeps the data when an etcd flag is added, and when an unknown flag fails the update", async () => {
    await up({ until: "network", flags: { "snapshot-count": "5000" } });
    assert.match(await memberProcess(2), / --snapshot-count=5000$/);
    assert.deepEqual(await kept(), ["yes", "yes"]);
    const said = await failure({ until: "network", flags: { "snapshot-counts": "5000" } });
    assert.match(said, /member docker-node\d: .*not defined: -snapshot-counts/s);
    await up({ until: "network" });
    assert.deepEqual(await kept(), ["yes", "yes"]);
  });

  it("keeps the data when the supervisor changes from systemd to nohup, as in the tutorial", async () => {
    const { values } = await up({ until: "network", supervisor: "nohup" });
    assert.deepEqual([values.token, values.networkId], [token, networkId]);
    assert.deepEqual(await kept(), ["yes", "yes"]);
    assert.equal(
      await on(1, "sh", "-c", "ls /etc/systemd/system | grep -c dockernet-etcd || true"),
      "0",
    );
    assert.equal(await on(1, "sh", "-c", "ps -o uid= -p $(pidof etcd) | tr -d ' '"), "0");
  });

  it("refuses an etcd archive with the wrong checksum, and resumes an interrupted download of the right archive", async () => {
    const archive = await packArchive(containers[0], work);
    const { server, url, requests } = await serve(archive.file, hostAddress(subnet, 1));
    try {
      const source = (sha256: string) =>
        ({
          kind: "archive",
          url,
          version: archive.version,
          sha256: { [archive.arch]: sha256 },
        }) as const;
      const said = await failure({ until: "network", source: source("0".repeat(64)) });
      assert.match(said, new RegExp(`has the SHA-256 ${archive.sha256}, expected 0{64}`));
      assert.match(await memberProcess(1), /^\d+ \/usr\/bin\/etcd /);
      requests.length = 0;
      await up({ until: "network", source: source(archive.sha256) });
      assert.match(await memberProcess(1), /^\d+ \/usr\/local\/etcd-v[\d.]+-linux-\w+\/etcd /);
      assert.match(
        await on(2, "readlink", "/usr/local/bin/etcdctl"),
        /^\/usr\/local\/etcd-v.*\/etcdctl$/,
      );
      assert.deepEqual(await kept(), ["yes", "yes"]);
      assert.ok(
        requests.some((range) => /^bytes=[1-9]\d*-$/.test(range)),
        requests.join(),
      );
    } finally {
      server.close();
    }
  });

  it("replaces the cluster when tokenPrefix changes, but fails the preview if the cluster is protected", async () => {
    const tokenPrefix = "other";
    await up({ until: "network", protect: true });
    const preview = stack.preview({
      program: program({ until: "network", tokenPrefix, protect: true }),
    });
    await assert.rejects(preview, /marked for protection/);
    const { values } = await up({ until: "network" });
    assert.deepEqual([values.token, values.networkId], [token, networkId]);
    const other = await up({ until: "network", tokenPrefix });
    assert.match(other.values.token, /^other-/);
    assert.notEqual(other.values.networkId, networkId);
    assert.deepEqual(
      await both("docker", "network", "inspect", "--format", "{{.Id}}", "demo"),
      Array(2).fill(other.values.networkId),
    );
  });

  it("leaves no trace on the nodes when the cluster and the cluster store are removed", async () => {
    await on(1, "docker", "rm", "--force", "on-bridge");
    await up({ until: "nodes" });
    assert.deepEqual(await both("sh", "-c", TRACES), clean);
  });

  it("recreates the cluster with a new token, and refuses the cluster store for an engine in Swarm mode or of version 28", async () => {
    const { values } = await up({ until: "cluster" });
    assert.notEqual(values.token, token);
    await on(1, "docker", "swarm", "init", "--advertise-addr", addresses[0]);
    assert.match(await failure({ until: "engines" }), /Swarm mode.*cluster store/);
    await on(1, "docker", "swarm", "leave", "--force");
    await on(
      1,
      "sh",
      "-c",
      "printf '#!/bin/sh\necho 28.0.4\n' >/usr/local/bin/docker; chmod +x /usr/local/bin/docker",
    );
    assert.match(await failure({ until: "engines" }), / 28\.0\.4\b.* 23\.0/);
    await on(1, "rm", "/usr/local/bin/docker");
    await assert.rejects(on(1, "ls", DROP_IN));
    await up({ until: "nodes" });
  });

  it("installs the distribution's etcd package if it is missing, and uninstalls it with the cluster", async () => {
    await on(2, "apt-get", "purge", "--yes", "--quiet", "etcd-server", "etcd-client");
    await up({ until: "cluster" });
    assert.match(await memberProcess(2), /^\d+ \/usr\/bin\/etcd --name docker-node2 /);
    assert.equal(await on(2, "sh", "-c", "systemctl is-enabled etcd || :"), "masked");
    await up({ until: "nodes" });
    await assert.rejects(on(2, "ls", "/usr/bin/etcd"));
    await assert.rejects(on(2, "id", "etcd"));
  });

  it("keeps the data and the systemd unit of an unrelated etcd when it uninstalls the package", async () => {
    const unit = "/etc/systemd/system/etcd.service";
    const text = "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target";
    await on(
      2,
      "sh",
      "-ec",
      `mkdir /var/lib/etcd; echo theirs >/var/lib/etcd/db; echo "$0" >${unit}; systemctl enable etcd`,
      text,
    );
    await up({ until: "cluster" });
    await up({ until: "nodes" });
    await assert.rejects(on(2, "ls", "/usr/bin/etcd"));
    assert.equal(
      await on(2, "sh", "-c", "cat /var/lib/etcd/db; systemctl is-enabled etcd"),
      "theirs\nenabled",
    );
    await on(2, "sh", "-ec", `systemctl disable etcd; rm ${unit}; apt-get purge --yes etcd-server`);
  });

  it("names the unresponsive members when a blocked peer port prevents a quorum, and succeeds once the port is open", async () => {
    await on(2, "iptables", "--insert", "INPUT", ...PEERS);
    const said = await failure({ until: "cluster", quorumTimeoutSec: 5 });
    assert.match(said, /quorum .*5 s .*docker-node1 \(http:.*docker-node2 \(http:/);
    assert.match(said, /Cause.*dial tcp [\d.]+:2380.*Fix: .*docker-node2.* 2380/s);
    await on(2, "iptables", "--delete", "INPUT", ...PEERS);
    await up({ until: "cluster" });
  });

  describe("with TLS", () => {
    const certificates = "/etc/dockernet-etcd-docker-node1/now";
    const curl = (...options: string[]) =>
      on(
        1,
        "curl",
        "--silent",
        "--show-error",
        ...options,
        `https://${addresses[1]}:2379/v2/keys/kept`,
      ).then(
        (answer) => JSON.parse(answer).node.value as string,
        (error: Error) => error.message,
      );
    const own = ["--cert", `${certificates}/cert.pem`, "--key", `${certificates}/key.pem`];
    const ca = ["--cacert", `${certificates}/ca.pem`];
    let issued: Credentials;

    it("refuses to enable TLS on an existing plain-text cluster, and leaves the members unchanged", async () => {
      await up({ until: "cluster" });
      const said = await failure({ until: "cluster", tls: true });
      assert.match(said, /member docker-node\d: .*without TLS/);
      for (const each of await both("pgrep", "-a", "etcd"))
        assert.match(each, /--listen-peer-urls http:/);
      await up({ until: "nodes" });
    });

    it("connects members and engines over TLS, and rejects plain HTTP and clients without a certificate", async () => {
      const { values } = await up({ until: "network", tls: true });
      issued = values as Credentials;
      assert.match(issued.clientKey, /^-----BEGIN PRIVATE KEY-----/);
      assert.equal(values.clientUrls["docker-node1"], `https://${addresses[0]}:2379`);
      assert.deepEqual(
        await both("docker", "network", "inspect", "--format", "{{.Id}}", "demo"),
        Array(2).fill(values.networkId),
      );
      const options = [...ca, ...own];
      await on(
        1,
        "curl",
        "--silent",
        ...options,
        `https://${addresses[0]}:2379/v2/keys/kept`,
        "-XPUT",
        "-dvalue=yes",
      );
      assert.equal(await curl(...options), "yes");
      assert.match(await curl(...ca), /^Command failed/);
      assert.match(
        await curl(...own),
        /unable to get local issuer certificate|self[- ]signed certificate/,
      );
      for (const port of [2379, 2380]) {
        const plain = await on(
          2,
          "curl",
          "--silent",
          `http://${addresses[0]}:${port}/version`,
        ).catch(() => "refused");
        assert.doesNotMatch(plain, /etcdserver/);
      }
      await unchanged({ stack }, { program: program({ until: "network", tls: true }) });
    });

    it("stores private keys in files with mode 600, and keeps them out of command lines, logs and the Pulumi state", async () => {
      const modes = await both(
        "sh",
        "-c",
        "find /etc/dockernet* /var/lib/dockernet*/ -name '*.pem' -printf '%m\\n' | sort -u",
      );
      assert.deepEqual(modes, ["600", "600"]);
      const state = readFileSync(join(work, ".pulumi", "stacks", "etcd", "test.json"), "utf8");
      const [, line = ""] = issued.clientKey.split("\n");
      const base64 = Buffer.from(issued.clientKey).toString("base64").slice(0, 100);
      for (const text of [line, base64]) assert.ok(text.length > 50 && !state.includes(text));
      for (const each of await both(
        "sh",
        "-c",
        "tr '\\0' ' ' </proc/$(pidof etcd)/cmdline; journalctl -o cat",
      )) {
        assert.doesNotMatch(each, /PRIVATE KEY/);
        assert.match(each, /--peer-client-cert-auth --peer-cert-allowed-cn etcd-member/);
      }
    });

    it("rejects a client certificate on the peer port, and refuses engine credentials from another CA", async () => {
      const peer = ["--cacert", "/var/lib/dockernet-cluster-store/certificates/now/ca.pem"];
      const client = "/var/lib/dockernet-cluster-store/certificates/now";
      const url = `https://${addresses[1]}:2380/version`;
      const ask = (folder: string) =>
        on(
          1,
          "curl",
          "--silent",
          "--http1.1",
          ...peer,
          "--cert",
          `${folder}/cert.pem`,
          "--key",
          `${folder}/key.pem`,
          url,
        );
      assert.match(await ask(certificates), /etcdserver/);
      await assert.rejects(ask(client));
      const forged = forge(work);
      const said = await failure({ until: "network", tls: true, forged });
      assert.match(said, / https:\S+: its certificate .*another CA/);
      const other = await failure({
        until: "network",
        tls: true,
        forged: { ...forged, caCertificate: `${forged.caCertificate}\n${issued.caCertificate}` },
      });
      assert.match(other, /refuses .*another CA/);
    });

    it("renews the certificates and keeps the data when `rotation` changes", async () => {
      const { values } = await up({ until: "network", tls: true, rotation: "2" });
      assert.notEqual(values.clientCertificate, issued.clientCertificate);
      assert.equal(await curl(...ca, ...own), "yes");
      assert.deepEqual(
        await both("sh", "-c", "ls /etc/dockernet-etcd-*/ | grep -c '^[0-9a-f]\\{12\\}$'"),
        ["1", "1"],
      );
      await unchanged(
        { stack },
        { program: program({ until: "network", tls: true, rotation: "2" }) },
      );
    });

    /** Renews the certificates by a clock that is behind, so that they expire in `leftSec`. */
    const upWithOldCertificates = (options: Options, leftSec: number) =>
      withShiftedDate(stack, leftSec - 3650 * DAY_SEC, () => up(options));
    const rotated = (rotation: string): Options => ({ until: "network", tls: true, rotation });

    it("renews certificates in the last third of their life, but not in an inline program's plan", async () => {
      const old = await upWithOldCertificates(rotated("old"), 1_000 * DAY_SEC);
      const planned = { program: program(rotated("old")), plan: join(work, "plan.json") };
      await unchanged({ stack }, planned);
      const { values } = await up(rotated("old"));
      assert.notEqual(values.clientCertificate, old.values.clientCertificate);
      assert.equal(values.caCertificate, old.values.caCertificate);
    });

    for (const [state, command, label] of [
      ["still run", "true", "expired"],
      [
        "have restarted, and have no quorum",
        "systemctl restart --no-block dockernet-etcd-$(hostname)",
        "2",
      ],
    ] as const) {
      it(`renews expired certificates and keeps the data, if the members ${state}`, async () => {
        const { values } = await upWithOldCertificates(rotated(label), EXPIRES_SEC);
        const { validTo } = new X509Certificate(values.clientCertificate);
        await setTimeout(Date.parse(validTo) + 2_000 - Date.now());
        assert.match(await curl(...ca, ...own), /expired/);
        await both("sh", "-c", command);

        await up(rotated(label));
        assert.equal(await curl(...ca, ...own), "yes");
        assert.deepEqual(
          await both("docker", "network", "inspect", "--format", "{{.Id}}", "demo"),
          Array(2).fill(values.networkId),
        );
        await unchanged({ stack }, { program: program(rotated(label)) });
      });
    }

    it("continues with the surviving member's data when a node and its disk are lost, and starts an empty cluster only for a new tokenPrefix", async () => {
      const settings = { until: "network", tls: true } as const;
      const before = await up({ ...settings, rotation: "2" });
      await run("docker", ["rm", "--force", containers[1]]);
      await run("docker", ["volume", "rm", containers[1]]);
      await stack.refresh();
      const after = await up({ ...settings, rotation: "2" });
      assert.equal(after.values.token, before.values.token);
      assert.equal(after.values.networkId, before.values.networkId);
      await assertSameData([1, 2], (node, script) => on(node, "sh", "-ec", script));
      assert.match(
        await on(1, "ls", "/var/lib/dockernet-etcd-docker-node1"),
        /^data\.before-lost-[0-9a-f]{10}$/m,
      );
      const { values } = await up({ ...settings, tokenPrefix: "another" });
      assert.notEqual(values.token, before.values.token);
      assert.deepEqual(
        await both("docker", "network", "inspect", "--format", "{{.Id}}", "demo"),
        Array(2).fill(values.networkId),
      );
    });
  });
});

/** Creates a self-signed client certificate and its key, which the cluster's CA has not issued. */
function forge(work: string): Credentials {
  const [key, certificate] = [join(work, "forged.key"), join(work, "forged.pem")];
  const options = [
    "-x509",
    "-newkey",
    "ec",
    "-pkeyopt",
    "ec_paramgen_curve:P-256",
    "-nodes",
    "-subj",
    "/CN=etcd-client",
  ];
  execFileSync("openssl", ["req", ...options, "-days", "1", "-keyout", key, "-out", certificate], {
    stdio: "ignore",
  });
  const [text, secret] = [certificate, key].map((file) => readFileSync(file, "utf8").trim()) as [
    string,
    string,
  ];
  return { caCertificate: text, clientCertificate: text, clientKey: secret };
}

/** Packs a node's etcd binaries into an archive with the layout of an official etcd release. */
async function packArchive(container: string, work: string) {
  const text = await run("docker", ["exec", container, "/usr/bin/etcd", "--version"]);
  const version = /^etcd Version: (.+)$/m.exec(text)?.[1] ?? "";
  const arch = process.arch === "arm64" ? ("arm64" as const) : ("amd64" as const);
  const folder = `etcd-v${version}-linux-${arch}`;
  mkdirSync(join(work, folder));
  for (const program of ["etcd", "etcdctl"])
    await run("docker", ["cp", `${container}:/usr/bin/${program}`, join(work, folder)]);
  const file = join(work, `${folder}.tar.gz`);
  await run("tar", ["--create", "--gzip", "--file", file, "--directory", work, folder]);
  return {
    file,
    version,
    arch,
    sha256: createHash("sha256").update(readFileSync(file)).digest("hex"),
  };
}

/**
 * Serves one file over HTTP, with support for range requests. A download that starts at byte 0 is
 * cut off halfway, so the client has to resume the download.
 */
async function serve(
  file: string,
  address: string,
): Promise<{ server: Server; url: string; requests: string[] }> {
  const body = readFileSync(file);
  const requests: string[] = [];
  const server = createServer(({ headers: { range = "" } }, response) => {
    requests.push(range);
    const start = Number(/^bytes=(\d+)-$/.exec(range)?.[1] ?? 0);
    response.setHeader("content-length", body.length - start);
    if (start === 0) {
      response.write(body.subarray(0, body.length / 2), () => response.destroy());
      return;
    }
    response.writeHead(206, {
      "content-range": `bytes ${start}-${body.length - 1}/${body.length}`,
    });
    response.end(body.subarray(start));
  });
  await new Promise<void>((resolve) => server.listen(0, address, resolve));
  const { port } = server.address() as { port: number };
  return { server, url: `http://${address}:${port}/etcd-{arch}.tar.gz`, requests };
}
