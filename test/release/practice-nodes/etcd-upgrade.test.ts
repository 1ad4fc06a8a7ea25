import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import type { EtcdArchive, EtcdPackage } from "../../../components/etcd/args/settings.ts";
import { EtcdCluster, type EtcdClusterArgs } from "../../../components/etcd/EtcdCluster.ts";
import type { Host } from "../../../components/host/HostScript.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { messageOf } from "../../support/assertions.ts";
import { type PackedEtcd, packEtcd, serveArchives } from "../../support/etcd/archive.ts";
import {
  type EtcdClient,
  memberNames,
  plainClient,
  readWrittenNumbers,
  startWriter,
  tlsClient,
  versionsOf,
  type Writer,
} from "../../support/etcd/client.ts";
import { makePracticeNodes, type PracticeNodes } from "../../support/hosts/practiceNodes.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

const NODES = ["node1", "node2", "node3"] as const;
const PACKAGE: EtcdPackage = { kind: "package" };
/**
 * The ports of the "plain" etcd cluster. The "store" cluster runs on the same nodes and uses etcd's
 * default ports, as the overlay lab does.
 */
const PORTS = { clientPort: 3379, peerPort: 3380 };

interface Options {
  /** Settings of the "plain" etcd cluster, which has TLS and no v2 API. */
  readonly plain: Omit<Partial<EtcdClusterArgs>, "members">;
  /**
   * Settings of the "store" etcd cluster, which is configured like the overlay lab's cluster store,
   * with the v2 API.
   */
  readonly store: Omit<Partial<EtcdClusterArgs>, "members">;
}

const sshHost = (host: string, hostKey: string, keyFile: string): Host => ({
  kind: "ssh",
  connection: { host, user: "lab", privateKey: readFileSync(keyFile, "utf8"), hostKey },
  sudo: true,
});

describe("upgrades of a running etcd cluster", function () {
  this.timeout(300_000);
  const shop = workshop("dockernet-upgrade");
  const { subnet, work, keyFile } = shop;
  const addresses = NODES.map((_, index) => hostAddress(subnet, 11 + index));
  const urls = {
    plain: addresses.map((each) => `https://${each}:3379`),
    store: addresses.map((each) => `http://${each}:2379`),
  };
  let nodes: PracticeNodes;
  let stack: TestStack;
  let archives: Awaited<ReturnType<typeof serveArchives>>;
  let v35: EtcdArchive;
  let v36: EtcdArchive;
  let clients: { readonly plain: EtcdClient; readonly store: EtcdClient };
  let writers: { readonly plain: Writer; readonly store: Writer };

  const hosts = () =>
    nodes.hostKeys.map((hostKey, index) => sshHost(addresses[index] ?? "", hostKey, keyFile));
  const program =
    ({ plain, store }: Options): PulumiFn =>
    async () => {
      const members = (prefix: string, ports = {}) =>
        hosts().map((host, index) => ({
          host,
          memberName: `${prefix}${NODES[index]}`,
          address: addresses[index] ?? "",
          ...ports,
        }));
      const cluster = new EtcdCluster("plain", {
        members: members("plain-", PORTS),
        enableV2: false,
        ...plain,
      });
      new EtcdCluster("store", { members: members(""), tls: false, ...store });
      const { caCertificate: ca, clientCertificate: cert, clientKey: key } = cluster;
      return { ca, cert, key };
    };
  const up = async (options: Options) => (await stack.up({ program: program(options) })).stdout;
  const isUnchanged = (options: Options) => unchanged({ stack }, { program: program(options) });
  const failure = (options: Options) => messageOf(up(options));
  const versions = (which: "plain" | "store") =>
    Promise.all(urls[which].map((url) => versionsOf(clients[which], url)));
  const processes = () => nodes.onEach("pgrep -a etcd | sort -n");

  before(async () => {
    let packed: PackedEtcd[];
    [packed, nodes] = await Promise.all([
      Promise.all((["3.5", "3.6"] as const).map((minor) => packEtcd(minor))),
      makePracticeNodes(shop, { names: NODES }),
    ]);
    archives = await serveArchives(packed, hostAddress(subnet, 1));
    [v35, v36] = packed.map(archives.sourceOf) as [EtcdArchive, EtcdArchive];
    stack = await inlineStack("upgrade", "test", work);
    await up({ plain: { source: PACKAGE }, store: { source: PACKAGE } });
    const { ca, cert, key } = await stack.outputs();
    clients = {
      plain: tlsClient({ ca: ca?.value, cert: cert?.value, key: key?.value }, "v3"),
      store: plainClient("v2"),
    };
    writers = {
      plain: startWriter(clients.plain, urls.plain),
      store: startWriter(clients.store, urls.store),
    };
  });
  after(async () => {
    await Promise.all(Object.values(writers ?? {}).map((writer) => writer.stop()));
    archives?.close();
    await stack?.destroy();
    await nodes?.remove();
  });

  it("refuses an upgrade that skips a minor version, and restarts no member", async () => {
    const before = await processes();
    assert.match(
      await failure({ plain: { source: v36 }, store: {} }),
      /member plain-node\d: .* 3\.4\b.* 3\.5\.26 .* 3\.6\./,
    );
    assert.deepEqual(await processes(), before);
  });

  it("refuses 3.6 for a cluster that needs the v2 API, before any member is changed", async () => {
    const said = await failure({ plain: { source: PACKAGE }, store: { source: v36 } });
    assert.match(said, /v2 API.* "3\.6\./);
    assert.doesNotMatch(said, /plain-node1/);
  });

  it("rolls back a member whose upgrade fails, and leaves the other members unchanged", async () => {
    const flags = { "snapshot-counts": "5000" };
    const said = await failure({ plain: { source: v35, flags }, store: {} });
    assert.match(said, /member plain-node\d: .*stay up.*restored/s);
    const left = said.match(/member plain-node\d: .*?\bunchanged\b.*? plain-node\d/g);
    assert.equal(new Set(left).size, 2, said);
    assert.deepEqual(await nodes.onEach("ls /usr/local | grep -c etcd || :"), ["0", "0", "0"]);
    for (const each of await versions("plain")) assert.match(each, /^3\.4\.\d+ 3\.4\.0$/);
  });

  it("upgrades 3.4 to 3.5 in place, with and without the v2 API", async () => {
    const options = { plain: { source: v35 }, store: { source: v35 } };
    const { stdout } = await stack.preview({ program: program(options) });
    assert.doesNotMatch(stdout, /replace|delete/);
    await up(options);
    for (const which of ["plain", "store"] as const) {
      assert.deepEqual(new Set(await versions(which)), new Set([`${v35.version} 3.5.0`]));
      const names = NODES.map((node) => (which === "plain" ? `plain-${node}` : node));
      assert.deepEqual(await memberNames(clients[which], urls[which][0] ?? ""), names);
    }
    for (const each of await processes()) {
      const lines = each.split("\n");
      assert.equal(lines.filter((line) => / --enable-v2( |$)/.test(line)).length, 1, each);
      assert.equal(
        lines.filter((line) => line.includes(`/usr/local/etcd-v${v35.version}-`)).length,
        2,
        each,
      );
    }
    await isUnchanged(options);
  });

  it("refuses a downgrade, and 3.6 for a cluster that has served the v2 API, without restarting a member", async () => {
    const before = await processes();
    assert.match(
      await failure({ plain: { source: PACKAGE }, store: { source: v35 } }),
      /member plain-node\d: .* 3\.5\b.*downgrade.* 3\.4\.\d+/,
    );
    assert.match(
      await failure({ plain: { source: v35 }, store: { source: v36, enableV2: false } }),
      /member node\d: .*v2 API.* 3\.6 /,
    );
    assert.deepEqual(await processes(), before);
  });

  it("upgrades 3.5 to 3.6, and has lost no acknowledged write during any upgrade", async () => {
    const options = { plain: { source: v36 }, store: { source: v35 } };
    await up(options);
    assert.deepEqual(new Set(await versions("plain")), new Set([`${v36.version} 3.6.0`]));
    await isUnchanged(options);
    for (const which of ["plain", "store"] as const) {
      const { acknowledged } = await writers[which].stop();
      const there = await readWrittenNumbers(clients[which], urls[which][0] ?? "");
      const lost = acknowledged.filter((each) => !there.has(each));
      assert.deepEqual(
        lost,
        [],
        `${lost.length} of ${acknowledged.length} acknowledged writes are lost`,
      );
      assert.ok(acknowledged.length > 100, `only ${acknowledged.length} writes were acknowledged`);
    }
  });
});

describe("Debian 13's etcd", function () {
  this.timeout(300_000);
  const shop = workshop("dockernet-upgrade");
  const { subnet, work, keyFile } = shop;
  const address = hostAddress(subnet, 11);
  let node: PracticeNodes;
  let stack: TestStack;
  let archives: Awaited<ReturnType<typeof serveArchives>>;

  before(async () => {
    node = await makePracticeNodes(shop, { names: ["node1"], image: "node13" });
    stack = await inlineStack("upgrade", "test", work);
  });
  after(async () => {
    archives?.close();
    await stack?.destroy();
    await node?.remove();
  });

  it("upgrades to 3.6 only by way of 3.5.32 or later, and keeps its keys", async () => {
    const packed = await Promise.all((["3.5", "3.6"] as const).map((minor) => packEtcd(minor)));
    archives = await serveArchives(packed, hostAddress(subnet, 1));
    const [v35, v36] = packed.map(archives.sourceOf) as [EtcdArchive, EtcdArchive];
    const up = (source: EtcdPackage | EtcdArchive) => {
      const host = sshHost(address, node.hostKeys[0] ?? "", keyFile);
      const members = [{ memberName: "node1", address, host }];
      const program = async () => {
        new EtcdCluster("etcd", { members, source, enableV2: false, tls: false });
      };
      return stack.up({ program });
    };
    const etcdctl = (command: string) => node.onEach(`etcdctl ${command}`);
    await up(PACKAGE);
    await etcdctl("put /kept yes");
    assert.match(
      await messageOf(up(v36)),
      /member node1: .* http:\S+ .* 3\.5\.(?:1\d|2[0-5])\b.* 3\.5\.26 .* 3\.6\./,
    );
    await up(v35);
    await up(v36);
    assert.equal(
      await versionsOf(plainClient("v3"), `http://${address}:2379`),
      `${v36.version} 3.6.0`,
    );
    assert.deepEqual(await etcdctl("get --print-value-only /kept"), ["yes"]);
  });
});
