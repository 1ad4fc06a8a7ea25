import assert from "node:assert/strict";
import { join } from "node:path";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { EtcdCluster, type EtcdClusterMember } from "../../../components/etcd/EtcdCluster.ts";
import { SshKey } from "../../../components/host/SshKey.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { PracticeNode } from "../../../components/practice/PracticeNode.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { naming } from "../../support/assertions.ts";
import {
  type EtcdClient,
  memberNames,
  readWrittenNumbers,
  startWriter,
  tlsClient,
  type Writer,
} from "../../support/etcd/client.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { scratchFolder, workshop } from "../../support/workshop.ts";

const NODES = [1, 2, 3] as const;
type Node = (typeof NODES)[number];

interface Options {
  readonly members: readonly Node[];
  readonly flags?: Readonly<Record<string, string>>;
  readonly rotation?: string;
  readonly tokenPrefix?: string;
  readonly namePrefix?: string;
  readonly ports?: Pick<EtcdClusterMember, "clientPort" | "peerPort">;
}

describe("changing the members of a running etcd cluster", function () {
  this.timeout(300_000);
  const { name, subnet, work } = workshop("dockernet-members");
  const address = (node: Node) => hostAddress(subnet, 10 + node);
  const container = (node: Node) => `${name}-${node}`;
  const url = (node: Node) => `https://${address(node)}:2379`;
  const on = (node: Node, ...command: string[]) =>
    run("docker", ["exec", container(node), ...command]);
  let stack: TestStack;
  let token: string;
  let writer: Writer;
  let client: EtcdClient;

  const program =
    ({ members, flags, rotation, tokenPrefix, namePrefix = "node", ports }: Options): PulumiFn =>
    async () => {
      const labels = { "dockernet.test": name };
      const lan = new BridgeNetwork("lan", { networkName: name, subnet, labels });
      const image = new ServiceImage("node", { source: imageSource("node", "debian") }).imageId;
      const userKey = new SshKey("user-key", { file: join(work, "keys", "id_ed25519") });
      const nodes = NODES.map((node) => {
        const place = {
          containerName: container(node),
          hostname: `node${node}`,
          address: address(node),
        };
        const args = { image, network: lan.networkName, userKey, labels, ...place };
        return new PracticeNode(`node${node}`, args);
      });
      if (members.length === 0) return {};
      const cluster = new EtcdCluster("etcd", {
        members: members.map((node) => ({
          memberName: `${namePrefix}${node}`,
          address: address(node),
          host: (nodes[node - 1] as PracticeNode).host,
          ...ports,
        })),
        flags,
        rotation,
        tokenPrefix,
      });
      const { token, quorum, caCertificate: ca, clientCertificate: cert, clientKey: key } = cluster;
      return { token, quorum, ca, cert, key, lastLogin: nodes.at(-1)?.host.connection };
    };
  const up = async (options: Options) => {
    const { stdout } = await stack.up({ program: program(options) });
    const { token: now, ca, cert, key } = await stack.outputs();
    // Keep the first client, to prove that its certificate still works after a rotation.
    client ??= tlsClient({ ca: ca?.value, cert: cert?.value, key: key?.value }, "v2");
    const known = await Promise.all(options.members.map((node) => memberNames(client, url(node))));
    const names = options.members.map((node) => `node${node}`);
    assert.deepEqual(
      known,
      options.members.map(() => names),
    );
    const compare = () =>
      assertSameData(options.members, (node, script) => on(node, "sh", "-ec", script));
    await (writer?.whilePaused(compare) ?? compare());
    assert.equal(now?.value, token ?? now?.value);
    return stdout;
  };

  before(async () => {
    stack = await inlineStack("members", "test", work);
    await up({ members: [1] });
    token = (await stack.outputs()).token?.value;
    writer = startWriter(client, NODES.map(url));
  });
  after(async () => {
    await writer?.stop();
    await stack.destroy();
  });

  it("grows from one member to three, and the preview shows the old and the new quorum", async () => {
    const { stdout } = await stack.preview({ program: program({ members: NODES }) });
    const one = "1 member (node1): quorum 1, tolerates 0 failures";
    const three = "3 members (node1, node2, node3): quorum 2, tolerates 1 failure";
    assert.ok(stdout.includes(`"${one}" => "${three}"`), stdout);
    assert.doesNotMatch(stdout, /replace/);
    await up({ members: NODES });
    await unchanged({ stack }, { program: program({ members: NODES }) });
  });

  it("refuses the ports of another stack and of a process, before any member stops", async () => {
    await up({ members: NODES });
    const connection = (await stack.outputs()).lastLogin?.value;
    const neighborOn = (clientPort: number, memberName = "neighbor") => ({
      program: async () => {
        const host = { kind: "ssh", connection } as const;
        const members = [{ memberName, address: address(3), host, clientPort, peerPort: 3380 }];
        new EtcdCluster("etcd", { members });
      },
    });
    const neighbor = await inlineStack("members", "prod", scratchFolder());
    await assert.rejects(neighbor.preview(neighborOn(2380)), naming("2380", "members/test"));
    await assert.rejects(neighbor.preview(neighborOn(2379, "node3")), naming("members/test"));
    await assert.rejects(neighbor.preview(neighborOn(22)), naming("port 22", "sshd"));
    await neighbor.up(neighborOn(3379));

    const ids = () => Promise.all(NODES.map((node) => on(node, "pidof", "etcd")));
    const before = await ids();
    for (const [ports, holder] of [
      [{ clientPort: 3379 }, "members/prod"],
      [{ peerPort: 3380 }, "members/prod"],
      [{ clientPort: 22 }, "sshd"],
    ] as const) {
      const edited = { program: program({ members: NODES, ports }) };
      await assert.rejects(stack.preview(edited), naming(holder));
      await assert.rejects(stack.up(edited), naming(holder));
    }
    assert.deepEqual(await ids(), before);
    await unchanged({ stack }, { program: program({ members: NODES }) });

    await neighbor.up(neighborOn(4379));
    await unchanged({ stack: neighbor }, neighborOn(4379));
    await neighbor.destroy();
  });

  it("rejoins the first member after its host and its disk are deleted", async () => {
    await run("docker", ["rm", "--force", container(1)]);
    await run("docker", ["volume", "rm", container(1)]);
    await stack.refresh();
    await up({ members: NODES });
  });

  it("applies a valid flag to all members, and stops the rollout of an invalid flag at the first member", async () => {
    const ids = () => Promise.all(NODES.map((node) => on(node, "pidof", "etcd")));
    await up({ members: NODES, flags: { "snapshot-count": "5000" } });
    const before = await ids();
    const wrong = { members: NODES, flags: { "snapshot-counts": "5000" } };
    await assert.rejects(stack.up({ program: program(wrong) }), (error: Error) => {
      assert.match(error.message, /member node\d: .*stay up/);
      const left = error.message.match(/member node\d: .*?\bunchanged\b.*? node\d/g);
      assert.equal(new Set(left).size, 2, error.message);
      return true;
    });
    const now = await ids();
    assert.equal(now.filter((id, index) => id === before[index]).length, 2);
  });

  it("renews all certificates in a rotation, and still serves a client that has an old certificate", async () => {
    const flags = { "snapshot-count": "5000" };
    await up({ members: NODES, flags, rotation: "2" });
    await unchanged({ stack }, { program: program({ members: NODES, flags, rotation: "2" }) });
  });

  const preview = (changes: Partial<Options>) =>
    stack.preview({ program: program({ members: NODES, rotation: "2", ...changes }) });
  /** Runs `test` on the state that an earlier release, which accepted every flag, would have left. */
  const withDeployedFlag = async (flag: string, test: () => Promise<void>) => {
    const state = await stack.exportStack();
    const edited = JSON.stringify(state).replaceAll("--snapshot-count=5000", `${flag} $&`);
    await stack.importStack(JSON.parse(edited));
    try {
      await test();
    } finally {
      await stack.importStack(state);
    }
  };

  it("refuses a harmful flag in the preview, but only warns if the state has the flag", async () => {
    const flags = { "snapshot-count": "5000", "force-new-cluster": "true" };
    await assert.rejects(preview({ flags }), /force-new-cluster.*continueFrom/);
    await withDeployedFlag("--force-new-cluster=true", async () => {
      assert.match((await preview({ flags })).stdout, /warning: .*force-new-cluster/);
    });
  });

  it("refuses to remove a deployed wal-dir, also under new member names, except for a new cluster", async () => {
    await withDeployedFlag("--wal-dir=/wal", async () => {
      await assert.rejects(preview({}), /wal-dir.*tokenPrefix/);
      await assert.rejects(preview({ namePrefix: "renamed" }), /wal-dir.*tokenPrefix/);
      const { changeSummary } = await preview({ tokenPrefix: "second" });
      assert.ok(changeSummary.replace);
    });
  });

  it("shrinks from three members to only the third without losing an acknowledged write", async () => {
    await up({ members: [3], flags: { "snapshot-count": "5000" }, rotation: "2" });
    const { acknowledged } = await writer.stop();
    const there = await readWrittenNumbers(client, url(3));
    const lost = acknowledged.filter((each) => !there.has(each));
    assert.deepEqual(
      lost,
      [],
      `${lost.length} of ${acknowledged.length} acknowledged writes are lost`,
    );
    assert.ok(acknowledged.length > 100, `only ${acknowledged.length} writes were acknowledged`);
    for (const node of [1, 2] as const)
      assert.equal(await on(node, "sh", "-c", "ls /var/lib | grep -c dockernet-etcd || :"), "0");
  });
});
