import assert from "node:assert/strict";
import { runInThisContext } from "node:vm";
import { writeFiles } from "../../support/compose/projects.ts";
import { packEtcd } from "../../support/etcd/archive.ts";
import { unitOf } from "../../support/etcd/onVms.ts";
import {
  asClient,
  authenticationByHand,
  keepCredentials,
  nestedPut,
  writeEtcdProgram,
} from "../../support/etcd/ownProgram.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { blocksOfGuide } from "../../support/guides.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { makeTeam } from "../../support/hosts/colleague.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";
import { QUICK_UP, suggested } from "../../support/hosts/runningShop.ts";
import {
  createProject,
  makeShopOwner,
  type ShopOwner,
} from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";
import { conclusivePreview } from "../../support/stacks/previews.ts";

/** Returns the guide's first block of commands that contains `text`, with its questions answered. */
const recipe = (text: string): string =>
  (
    blocksOfGuide("operating-etcd.md").find((each) => each.includes(text)) ?? assert.fail(text)
  ).replaceAll(/^(pulumi (up|destroy)|npx dockernet (restore|recover))\b[^#\n]*/gm, "$& --yes ");

const CLIENTS = blocksOfGuide("operating-etcd.md", "ts").join("");
const BACKUPS = "~/.local/state/dockernet/backups/*/shop/production/etcd";
const FLAGS = { "quota-backend-bytes": "16777216" };

for (const kind of ["Debian's etcd with the v2 API", "etcd 3.6 without the v2 API"]) {
  describe(`the guide to operating etcd, with the packed package and ${kind}`, function () {
    this.timeout(1_200_000);
    this.bail(true);
    const hosts = bareHostsOfSuite("bookworm");
    const team = makeTeam();
    let owner: ShopOwner;
    let archive: Awaited<ReturnType<typeof packEtcd>> | undefined;
    let keys: string;
    let clients: unknown[] = [];

    const ask = (name: string, words: string) => hosts().on(name, etcdctl(name, words));
    const keysOn = (name: string) => ask(name, "get --prefix /shop/");
    const isUnchanged = () =>
      conclusivePreview(() => owner.runs("pulumi preview --expect-no-changes"));

    function writeProgram(): Promise<void> {
      const args = { flags: FLAGS, clients, ...(archive && { enableV2: false }) };
      return writeEtcdProgram(owner, hosts(), args, archive);
    }

    before(async () => {
      if (kind.includes("3.6")) {
        archive = await packEtcd("3.6");
        clients = runInThisContext(/clients = (.*) as const/.exec(CLIENTS)?.[1] ?? assert.fail());
      }
      owner = await makeShopOwner("first", team, hosts(), await tarballOf());
      await createProject(owner, hosts(), ["dbPassword=unused"]);
      await hosts().add();
      await writeProgram();
      await owner.runs(QUICK_UP);
      for (const number of [1, 2, 3]) await ask("h1", `put /shop/${number} value-${number}`);
      if (!archive) await hosts().on("h1", authenticationByHand("h1"));
      keys = await keysOn("h1");
    });
    after(() => owner?.remove());

    it("takes the nightly backup in cron's environment, silently, and keeps the newest", async () => {
      const job = recipe("0 3 * * *").replace("0 3 * * * ", "").replace("--keep 7", "--keep 2");
      writeFiles(owner.home, {
        job,
        ".pulumi-passphrase": team.env.PULUMI_CONFIG_PASSPHRASE ?? "",
      });
      const printed = await owner.runs(`sed -i /^PATH=/d ~/job
        for night in 1 2 3; do
          env -i HOME="$HOME" PATH="$PATH" PULUMI_HOME="\${PULUMI_HOME-}" PULUMI_BACKEND_URL="$PULUMI_BACKEND_URL" sh -a ~/job
        done`);
      assert.deepEqual(
        [printed.trim(), (await owner.runs(`ls -A ${BACKUPS} | wc -l`)).trim()],
        ["", "2"],
      );
    });

    it("fails, and keeps the older backups, if the hosts' disks cannot take the copy", async () => {
      const sums = () => owner.runs(`sha256sum ${BACKUPS}/*; ls -A ${BACKUPS}`);
      const before = await sums();
      for (const name of ["h1", "h2"])
        await hosts().on(name, "mount -t tmpfs -o size=50m small /var/tmp");
      const { code, printed } = await owner.tries("npx dockernet backup --keep 1");
      for (const name of ["h1", "h2"]) await hosts().on(name, "umount /var/tmp");
      assert.deepEqual([code, /\/var\/tmp/.test(printed), await sums()], [2, true, before]);
    });

    // From here on the program has a client, so each restore must close the backup's open v2 API.
    it("restores the backup into another stack in the drill", async () => {
      if (!archive) clients = ["shop"];
      await writeProgram();
      const [drill = "", end = ""] = recipe("stack init drill").split(/^#.*\n/m);
      await owner.runs(drill);
      assert.equal(await keysOn("h3"), keys);
      await owner.runs(end.replace(/stack rm .*/, "$& --yes"));
    });

    it("restores the keys and the roles into a new cluster on other hosts", async () => {
      await owner.runs("pulumi destroy --yes --skip-preview");
      for (const name of ["h1", "h2"]) await hosts().replace(name);
      await writeProgram();
      await owner.runs(recipe("pulumi up\nnpx dockernet restore\n"));
      assert.deepEqual([await keysOn("h1"), await keysOn("h2")], [keys, keys]);
      await keepCredentials(owner, hosts());
      assert.equal(await hosts().on("h1", asClient("shop", "get --prefix /shop/")), keys);
      await assert.rejects(hosts().on("h1", asClient("shop", "get /other")), /permission denied/);
      if (archive) assert.equal(await hosts().on("h1", nestedPut("shop", "/other")), "7");
      await isUnchanged();
    });

    it("restores the keys after both hosts are lost", async () => {
      for (const name of ["h1", "h2"]) await hosts().replace(name);
      await writeProgram();
      await owner.runs(
        "npx dockernet recover --yes --lost h1 --lost h2 --without-witness h1 --without-witness h2",
      );
      await owner.runs(recipe("--replace"));
      assert.equal(await keysOn("h2"), keys);
      await isUnchanged();
    });

    it("shows the alarm of a full database in the preview, recovers, and writes again", async () => {
      const write = `head -c 1000000 /dev/zero | tr '\\0' x | (${etcdctl("h1", "put large")})`;
      await hosts().on("h1", `while ${write} 2>/dev/null; do :; done`);
      assert.match(await owner.runs("pulumi preview"), /drift: .*NOSPACE/);
      const { printed } = await owner.tries(QUICK_UP);
      await owner.runs(`${suggested("npx dockernet recover", printed)} --yes`);
      await hosts().on("h1", write);
      assert.equal(await keysOn("h2"), keys);
      await isUnchanged();
      await ask("h1", "del large");
    });

    it("plans a restore at once while a member waits for its first quorum", async () => {
      await hosts().on("h2", `systemctl stop ${unitOf("h2")}`);
      await hosts().on(
        "h1",
        `systemctl stop ${unitOf("h1")}; systemctl start --no-block ${unitOf("h1")}`,
      );
      const { code, printed } = await owner.tries("timeout 60 npx dockernet restore --yes");
      assert.deepEqual([code, printed.includes("--overwrite")], [1, true], printed);
      await owner.runs(QUICK_UP);
    });

    /** Deletes a key, starts a restore, and sends a signal once the restore has printed `line`. */
    async function interruptRestore(signal: string, line: string): Promise<string> {
      await ask("h1", "del /shop/1");
      return owner.runs(`node_modules/.bin/dockernet restore --yes >~/log 2>&1 &
        until grep -q '${line}' ~/log; do kill -0 $! || { cat ~/log; exit 1; }; sleep 0.05; done
        kill -s ${signal} $!; wait $! || :; cat ~/log`);
    }

    it("puts the old data back when a restore gets a signal", async () => {
      await interruptRestore("TERM", "stopped h2");
      await isUnchanged();
      assert.equal(await ask("h2", "get --keys-only --prefix /shop/"), "/shop/2\n\n/shop/3");
    });

    for (const line of ["sending the backup", "stopped h2", "runs from the backup"])
      it(`finishes a restore that was killed after "${line}" in a second run`, async () => {
        await interruptRestore("KILL", line);
        await owner.runs("npx dockernet restore --yes");
        assert.equal(await keysOn("h2"), keys);
        await assertSameData(["h1", "h2"], hosts().on);
      });

    it("is unchanged afterwards, and leaves nothing when it is destroyed", async () => {
      await isUnchanged();
      await owner.runs("pulumi destroy --yes --skip-preview");
      for (const name of ["h1", "h2", "h3"])
        assert.equal(await hosts().on(name, "find /var /etc -name 'dockernet-etcd*'"), "");
    });
  });
}
