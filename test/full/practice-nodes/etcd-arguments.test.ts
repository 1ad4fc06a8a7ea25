import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import * as dockernet from "../../../components/index.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { authenticationByHand } from "../../support/etcd/ownProgram.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { blocksOfGuide } from "../../support/guides.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

const IMAGE = new URL("../../support/hosts/image.sh", import.meta.url);
const NODES = [1, 2, 3] as const;
type Node = (typeof NODES)[number];

const recipe = (language: string, word: string): string =>
  blocksOfGuide("operating-etcd.md", language).find((block) => block.includes(word)) ??
  assert.fail(word);

type Edit = Partial<Omit<dockernet.EtcdClusterArgs, "members">> & { readonly size?: number };

describe("the compaction, metrics and clients of an etcd cluster below an overlay", function () {
  this.timeout(400_000);
  this.bail(true);
  const { name, subnet, work } = workshop("dockernet-arguments");
  const address = (node: Node) => hostAddress(subnet, 10 + node);
  const on = (node: Node, script: string) =>
    run("docker", ["exec", `${name}-${node}`, "sh", "-ec", script]);
  let stack: TestStack;
  let settings: Edit = { size: 2 };

  const program =
    (edit: Edit = {}): PulumiFn =>
    async () => {
      const { size, ...args } = { ...settings, ...edit };
      const labels = { "dockernet.test": name };
      const lan = new dockernet.BridgeNetwork("lan", { networkName: name, subnet, labels });
      const source = imageSource("node", "debian");
      const common = {
        image: new dockernet.ServiceImage("node", { source }).imageId,
        userKey: new dockernet.SshKey("user-key", { file: join(work, "keys", "id_ed25519") }),
        network: lan.networkName,
        labels,
      };
      const members = NODES.map((node) => {
        const memberName = `node${node}`;
        const place = { containerName: `${name}-${node}`, address: address(node) };
        const { host } = new dockernet.PracticeNode(memberName, { ...common, ...place });
        return { memberName, address: address(node), host };
      });
      const etcd = new dockernet.EtcdCluster("etcd", { members: members.slice(0, size), ...args });
      declareOverlay(etcd, members[0]?.host as dockernet.SshHost);
      const { token, metricsTargets, clientCredentials, clientCertificate } = etcd;
      return { token, metricsTargets, clientCredentials, clientCertificate };
    };

  /** Declares an overlay on the first node, and the guide's container once its client exists. */
  function declareOverlay(etcd: dockernet.EtcdCluster, host: dockernet.SshHost): void {
    const { token: clusterToken, caCertificate, clientCertificate, clientKey } = etcd;
    const { store } = new dockernet.ClusterStoreEngine("engine", {
      ...{ host, clusterToken, caCertificate, clientCertificate, clientKey },
      endpoint: etcd.clientUrls.apply((urls) => urls.node1 ?? ""),
      address: address(1),
      peers: [address(1)],
    });
    const engines = [{ host, store }];
    const demo = { networkName: "demo", subnet: "10.10.0.0/24", engines, clusterToken };
    const { networkName: network } = new dockernet.OverlayNetwork("demo", demo);
    const tiny = { host, script: IMAGE, variables: { NAME: "tiny" } };
    const { stdout: image } = new dockernet.HostScript("tiny", tiny);
    const { options } = new dockernet.RemoteEngine("node1", { host });
    if (!etcd.clientCredentials.shop) return;
    const code = stripTypeScriptTypes(recipe("ts", "clientCredentials"));
    const declare = runInThisContext(`({ dockernet, etcd, image, network, options }) => {${code}}`);
    declare({ dockernet, etcd, image, network, options });
  }

  async function up(edit: Edit = {}): Promise<void> {
    settings = { ...settings, ...edit };
    await stack.up({ program: program() });
  }
  const preview = (edit: Edit = {}) => stack.preview({ program: program(edit) });
  const isUnchanged = () => unchanged({ stack }, { program: program() });
  const output = async (key: string) => (await stack.outputs())[key];
  const processes = () => Promise.all([on(1, "pidof etcd dockerd"), on(2, "pidof etcd")]);

  const OWN = "cd /etc/dockernet-etcd-node1/now";
  const TLS = "--cacert ca.pem --cert cert.pem --key key.pem";
  const asMember = (words: string) =>
    on(1, `${OWN}; etcdctl ${TLS} --endpoints https://127.0.0.1:2379 ${words}`);
  /** Runs the node's programs in the network of the container, with the container's secrets. */
  const asShop = (command: string) =>
    on(
      1,
      `pid=$(docker inspect --format '{{.State.Pid}}' shop); cd /proc/$pid/root/run/secrets
      ETCD_URLS=$(docker exec shop sh -c 'echo $ETCD_URLS'); nsenter --target $pid --net ${command}`,
    );
  const curl = (path: string, words = "") =>
    `curl --silent --output /dev/null --write-out '%{http_code}' ${TLS} ${words} https://${address(1)}:2379${path}`;
  const V2_WRITE = curl("/v2/keys/other", "--request PUT --data value=1");

  before(async () => {
    stack = await inlineStack("arguments", "test", work);
    await up();
  });
  after(() => stack.destroy());

  it("keeps an hour of history in a new cluster, also in the next run", async () => {
    assert.match(await on(2, "pgrep -a etcd"), / --auto-compaction-retention=1h$/);
    await isUnchanged();
  });

  it("adds clients without a restart, and without a change of the other certificates", async () => {
    const before = [await processes(), await output("clientCertificate")];
    await up({ clients: ["shop"] });
    const { shop } = (await output("clientCredentials"))?.value ?? {};
    const { changeSummary, stdout } = await preview({ clients: ["blog", "shop"] });
    assert.deepEqual(changeSummary, { same: changeSummary.same, update: 1 }, stdout);
    await up({ clients: ["blog", "shop"] });
    const credentials = await output("clientCredentials");
    assert.deepEqual(
      [credentials?.value.shop, Object.keys(credentials?.value)],
      [shop, ["blog", "shop"]],
    );
    const state = readFileSync(join(work, ".pulumi/stacks/arguments/test.json"), "utf8");
    assert.ok(!state.includes(shop.privateKey.split("\n")[1]));
    assert.deepEqual([await processes(), await output("clientCertificate")], before);
  });

  it("limits the guide's container to its prefix, in the v3 API, the gateway and the v2 API", async () => {
    assert.equal(await asShop(curl("/v2/members/1", "--request DELETE")), "401");
    await on(1, authenticationByHand("node1"));
    const etcdctl = (words: string) => asShop(`etcdctl ${TLS} --endpoints $ETCD_URLS ${words}`);
    assert.equal(await etcdctl("put /shop/key 1"), "OK");
    for (const words of ["put /other 1", "del dockernet/token", "member remove 1"])
      await assert.rejects(etcdctl(words), /permission denied/);
    assert.equal(await asShop(curl("/v3/kv/range", `--data '{"key":"AA=="}'`)), "400");
    const v2 = [V2_WRITE, curl("/v2/keys/docker"), curl("/v2/auth/enable", "--request DELETE")];
    for (const request of v2) assert.equal(await asShop(request), "401");

    assert.equal(await on(1, `${OWN}; ${V2_WRITE}`), "201");
    await on(1, "docker network create --driver overlay other; docker network rm other");
    await isUnchanged();
  });

  it("closes the v2 API again after someone has opened it", async () => {
    const grant = { role: "guest", grant: { kv: { write: ["/*"] } } };
    for (const opening of [
      curl("/v2/auth/enable", "--request DELETE"),
      curl("/v2/auth/roles/guest", `--request PUT --data '${JSON.stringify(grant)}'`),
    ]) {
      await on(1, `${OWN}; ${opening}`);
      assert.equal(await asShop(V2_WRITE), "200");
      await up();
      assert.equal(await asShop(V2_WRITE), "401");
    }
  });

  it("serves the metrics of the guide's alerts on the members' addresses only, and compacts", async () => {
    await assert.rejects(preview({ metricsPort: 22 }), naming("port 22", "sshd"));
    await up({ metricsPort: 2381, compaction: "2s" });
    const targets = [`${address(1)}:2381`, `${address(2)}:2381`];
    assert.deepEqual((await output("metricsTargets"))?.value, targets);
    for (const target of targets) {
      assert.match(await on(3, `curl --silent --fail http://${target}/health`), /"true"/);
      const metrics = await on(3, `curl --silent --fail http://${target}/metrics`);
      for (const metric of recipe("yaml", "alert:").match(/etcd_\w+/g) ?? assert.fail())
        assert.match(metrics, new RegExp(`^${metric}[ {]`, "m"));
    }
    assert.equal(await on(1, "ss -Hltn 'sport = :2381' | awk '{ print $4 }'"), targets[0]);

    const { header } = JSON.parse(await asMember("put /history 1 --write-out json"));
    await asMember("put /history 2");
    const old = `get /history --rev ${header.revision}`;
    await eventually(() => assert.rejects(asMember(old), /compacted/), 20_000);
  });

  it("puts a deleted token back, and adds a member although the token is overwritten", async () => {
    const token = (await output("token"))?.value;
    const before = await processes();
    await asMember("del dockernet/token");
    await up();
    assert.equal(await asMember("get --print-value-only dockernet/token"), token);
    await asMember("put dockernet/token other-0123456789ab");
    await up({ size: 3 });
    assert.equal(await asMember("get --print-value-only dockernet/token"), token);
    assert.deepEqual(await processes(), before);
    await assertSameData(NODES, on);
  });

  it("only warns of one silent member of three", async () => {
    const signal = (name: string) => on(3, `systemctl kill --signal ${name} dockernet-etcd-node3`);
    await signal("STOP");
    const { stdout } = await stack.up({ program: program() }).finally(() => signal("CONT"));
    assert.match(stdout, /warning: .*node3/);
  });

  it("continues from one member with these arguments, and keeps the v2 API closed", async () => {
    await on(2, "systemctl stop dockernet-etcd-node2");
    await on(3, "systemctl stop dockernet-etcd-node3");
    await up({ continueFrom: "node1" });
    assert.match(await on(3, "ls /var/lib/dockernet-etcd-node3/"), /^data\.before-/m);
    assert.equal(await asShop(V2_WRITE), "401");
    await assertSameData(NODES, on);
  });

  it("keeps closing the v2 API after the last client is revoked by hand, and removed", async () => {
    await assert.rejects(preview({ clients: [] }), naming("shop", "user delete"));
    await asMember("user delete shop");
    await up({ clients: [] });
    await on(1, `${OWN}; ${curl("/v2/auth/enable", "--request DELETE")}`);
    await up();
    const enabled = `curl --silent ${TLS} https://127.0.0.1:2379/v2/auth/enable`;
    assert.deepEqual(JSON.parse(await on(1, `${OWN}; ${enabled}`)), { enabled: true });
  });
});
