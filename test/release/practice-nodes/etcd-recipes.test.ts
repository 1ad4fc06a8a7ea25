import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { errorTail, run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { eventually } from "../../support/assertions.ts";
import {
  type Environment,
  makeEnvironment,
  recovers,
} from "../../support/environment/environment.ts";
import { assertSameEtcdData, containerOf, on } from "../../support/environment/onNode.ts";
import { packEtcd } from "../../support/etcd/archive.ts";

const TEXT = ["operating-etcd.md", "when-something-is-lost.md"]
  .map((name) => readFileSync(join(PROJECT, "docs/guides", name), "utf8"))
  .join("");
const BLOCKS = [...TEXT.matchAll(/^```\w*\n(.*?)\n```$/gms)].map(([, text = ""]) => text);
const recipe = (word: string): string =>
  (BLOCKS.find((block) => block.includes(word)) ?? assert.fail(word)).replaceAll(
    "node1",
    "docker-node1",
  );

for (const labName of ["etcd", "overlay"]) {
  describe(`the recipes of docs/guides/operating-etcd.md, in the lab ${labName}`, function () {
    this.timeout(900_000);
    let lab: Environment;

    const shell = (commands: string) => {
      const script = commands
        .replaceAll("ENV", lab.name)
        .replaceAll("LAB", labName)
        .replaceAll(/^npx (pulumi up|lab recover|lab restore).*/gm, "$& --yes");
      return run("sh", ["-euc", script], { cwd: PROJECT, env: lab.env }).catch((error) =>
        assert.fail(`${script}\n${error.stdout}\n${errorTail(error)}`),
      );
    };
    const etcdctl = (words: string) =>
      on(lab, 1, recipe("endpoint health").replace("endpoint health", words));
    const hasKey = async () =>
      assert.equal(await etcdctl("get --print-value-only /mine/key"), "kept");

    before(async () => {
      lab = await makeEnvironment({ labs: [labName], [labName]: { tls: true } });
      await lab.stack.up();
      await etcdctl("put /mine/key kept");
    });
    afterEach(async () => {
      await recovers(lab, 60_000);
      await assertSameEtcdData(lab);
    });
    after(async () => {
      await shell("rm -rf .dockernet/backups/ENV");
      await lab.remove();
    });

    it("renews the certificates", async () => {
      const certificate = () => on(lab, 2, "cat /etc/dockernet-etcd-docker-node2/now/cert.pem");
      const former = await certificate();
      assert.doesNotMatch(await shell(recipe("certificates.rotation")), /no effect/);
      assert.notEqual(await certificate(), former);
      await shell("npx lab verify ENV --only 9.3");
    });

    it("restores a deleted key from a backup", async () => {
      await shell("npx lab backup ENV --keep 7");
      await etcdctl("del /mine/key");
      await shell("npx lab restore ENV --overwrite");
      await hasKey();
    });

    it("continues from the member that still has its data", async () => {
      const unit = "dockernet-etcd-docker-node2";
      await on(lab, 2, `systemctl stop ${unit}; rm -r /var/lib/private/${unit}/data`);
      await shell(recipe("--from"));
      await hasKey();
    });

    it("upgrades etcd from an archive", async () => {
      await etcdctl("snapshot save /root/before.db");
      const { file, version, sha256 } = await packEtcd("3.5");
      for (const node of [1, 2])
        await run("docker", ["cp", file, `${containerOf(lab, node)}:/opt/etcd.tar.gz`]);
      const set = "npx pulumi config set -s ENV --plaintext --path dockernet:LAB.archive";
      await shell(`${set}.url file:///opt/etcd.tar.gz`);
      for (const [architecture, sum] of Object.entries(sha256))
        await shell(`${set}.sha256.${architecture} ${sum}`);
      await shell(recipe("archive.version").replace(/3\.5\.\d+/, version));
      assert.ok((await etcdctl("endpoint status")).includes(version));
      await hasKey();
    });

    it("goes back to an empty cluster of the former version, and copies the keys", async () => {
      await shell("npx pulumi config rm -s ENV --path dockernet:LAB.archive");
      await shell(recipe("-s ENV --replace"));
      assert.match(await etcdctl("endpoint status"), /, 3\.4\./);
      assert.equal(await etcdctl("get /mine/key"), "");
      // make-mirror runs until it is stopped.
      await run("docker", [
        "exec",
        "--detach",
        containerOf(lab, 1),
        "timeout",
        "30",
        "sh",
        "-ec",
        recipe("make-mirror"),
      ]);
      await eventually(hasKey, 30_000, 1_000);
    });
  });
}
