import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { EtcdArchive } from "../../../components/etcd/args/settings.ts";
import { EtcdCluster } from "../../../components/etcd/EtcdCluster.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { eventually, messageOf } from "../../support/assertions.ts";
import { packEtcd, serveArchives } from "../../support/etcd/archive.ts";
import { folderOf, unitOf } from "../../support/etcd/onVms.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import {
  containerOf,
  makePracticeNodes,
  type PracticeNodes,
} from "../../support/hosts/practiceNodes.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

const NODES = ["node1", "node2"];
const DAMAGE = "sed -i s/genuine-value/damaged-value/g db";
const CLUSTERS = [
  { minor: "3.5", supervisor: "nohup", enableV2: true },
  { minor: "3.6", supervisor: "systemd", enableV2: false },
] as const;

for (const { minor, ...settings } of CLUSTERS) {
  describe(`an etcd pair from the archive of ${minor}, under ${settings.supervisor}`, function () {
    this.timeout(600_000);
    this.bail(true);
    const shop = workshop("dockernet-recovery");
    const { subnet, work, keyFile } = shop;
    let nodes: PracticeNodes;
    let stack: TestStack;
    let archives: Awaited<ReturnType<typeof serveArchives>>;
    let source: EtcdArchive;

    const program = (continueFrom?: string) => async () => {
      const privateKey = readFileSync(keyFile, "utf8");
      const members = NODES.map((memberName, index) => {
        const address = nodes.addresses[index] ?? "";
        const hostKey = nodes.hostKeys[index] ?? "";
        const connection = { host: address, user: "lab", privateKey, hostKey };
        return { memberName, address, host: { kind: "ssh", connection, sudo: true } as const };
      });
      new EtcdCluster("etcd", { members, source, tls: false, continueFrom, ...settings });
    };
    const up = (continueFrom?: string) => stack.up({ program: program(continueFrom) });
    const on = (node: string, script: string) =>
      run("docker", ["exec", containerOf(shop.name, NODES.indexOf(node) + 1), "sh", "-ec", script]);
    /** Kills etcd, so that etcd saves nothing more, and keeps systemd from starting etcd again. */
    const kill = (node: string) =>
      on(node, `pkill -KILL -x etcd; systemctl stop ${unitOf(node)} 2>/dev/null || :`);

    async function continueFrom(node: string, key: string, value: string) {
      await up(node);
      await up();
      const values = await nodes.onEach(`etcdctl get --print-value-only ${key}`);
      assert.deepEqual(values, [value, value]);
      await assertSameData(NODES, on);
      await unchanged({ stack }, { program: program() });
    }

    before(async () => {
      const packed = await packEtcd(minor);
      nodes = await makePracticeNodes(shop, { names: NODES });
      archives = await serveArchives([packed], hostAddress(subnet, 1));
      source = archives.sourceOf(packed);
      stack = await inlineStack("recovery", "test", work);
      await up();
    });
    after(async () => {
      archives?.close();
      await stack?.destroy();
      await nodes?.remove();
    });

    it("has the last write on both members after both were killed and the leader has lost its data", async () => {
      const statuses = await nodes.onEach("etcdctl endpoint status --write-out json");
      const leaderIndex = statuses.findIndex((text) => {
        const [{ Status }] = JSON.parse(text);
        return Status.leader === Status.header.member_id;
      });
      const leader = NODES[leaderIndex] ?? assert.fail("no leader");
      const survivor = NODES[1 - leaderIndex] ?? "";
      await on(leader, "etcdctl put last old; etcdctl put last new");
      await setTimeout(500); // The database saves a write within 100 ms.
      await kill(survivor);
      await kill(leader);
      await on(leader, `rm -r ${folderOf(leader)}/data/member`);
      await continueFrom(survivor, "last", "new");
    });

    it("fails up if a member has another value, and goes on with the chosen member's value", async () => {
      await on("node1", "etcdctl put value genuine-value");
      await eventually(
        () => on("node2", `grep -q genuine-value ${folderOf("node2")}/data/member/snap/db`),
        5000,
      );
      await kill("node2");
      await on("node2", `cd ${folderOf("node2")}/data/member/snap; ${DAMAGE}`);
      assert.match(await messageOf(up()), /data of node2 .* data of node1 /);
      await continueFrom("node1", "value", "genuine-value");
    });
  });
}
