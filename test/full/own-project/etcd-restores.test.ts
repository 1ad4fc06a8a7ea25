import assert from "node:assert/strict";
import { eventually } from "../../support/assertions.ts";
import { curl, FORCE_BY_HAND, folderOf, unitOf } from "../../support/etcd/onVms.ts";
import { asClient, authenticationByHand } from "../../support/etcd/ownProgram.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { PAIR, pairOfRelease } from "../../support/etcd/upgradedPair.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";

const RESTORE = "node_modules/.bin/dockernet restore --yes";
const BACKUPS = "~/.local/state/dockernet/backups/*/shop/production/etcd";

describe("backups and restores of an etcd pair from 2.0.0, with authentication made by hand", function () {
  this.timeout(900_000);
  this.bail(true);
  const pair = pairOfRelease({ clients: ["shop"] });
  const { on, ask, runs, tries } = pair;
  const storedAt = (key: string) => ask("h2", `get --print-value-only ${key}`);
  const revision = async (): Promise<number> =>
    JSON.parse(await ask("h1", "get none -w json")).header.revision;

  async function assertShopIsLimited(): Promise<void> {
    assert.equal(await on("h1", asClient("shop", "get --print-value-only /shop/1")), "first");
    await assert.rejects(on("h1", asClient("shop", "get /other")), /permission denied/);
  }

  /** Starts a restore, and pauses the restore once its log has `line`. */
  const pausedAt = (line: string, words: string) =>
    runs(`(${RESTORE} ${words} >~/log 2>&1 & echo $! >~/pid; set +e; wait $!; echo $? >~/code) >/dev/null 2>&1 &
      rm -f ~/code; sleep 0.5
      until grep -q '${line}' ~/log; do [ ! -e ~/code ] || { cat ~/log; exit 1; }; sleep 0.02; done
      kill -s STOP $(cat ~/pid)`);
  const resumed = (signal: string) =>
    runs(
      `kill -s ${signal} $(cat ~/pid); until [ -s ~/code ]; do sleep 0.1; done; cat ~/code ~/log`,
    );

  it("upgrades without a restart and without a change of the users", async () => {
    await ask("h1", "put /shop/1 first");
    await on("h1", curl("h1", "/v2/keys/old", "--request PUT --data value=kept"));
    await runs("npx dockernet backup open.tar");
    await on("h1", authenticationByHand("h1"));
    await runs("npx dockernet backup closed.tar");
    const state = () =>
      Promise.all([pair.starts(), ask("h1", "user list"), ask("h1", "role list")]);
    const before = await state();
    await pair.installCheckout();
    await runs("pulumi up --yes");
    assert.deepEqual(await state(), before);
    await pair.isUnchanged();
  });

  it("cancels a watch that resumes after each restore of the old backup, and keeps its users and v2 keys", async () => {
    const v2 = await on("h1", curl("h1", "/v2/keys/old"));
    for (const _ of [1, 2]) {
      for (const number of [1, 2, 3]) await ask("h1", `put /shop/later ${number}`);
      const seen = await revision();
      await runs(`${RESTORE} closed.tar --overwrite`);
      const watch = `watch --rev ${seen + 1} /shop/later 2>&1 || :`;
      const watched = await on("h2", etcdctl("h2", watch).replace("etcdctl", "timeout 10 etcdctl"));
      assert.match(watched, /compacted/);
    }
    assert.equal(await on("h2", curl("h2", "/v2/keys/old")), v2);
    await assertShopIsLimited();
    for (const name of PAIR) await on(name, `systemctl restart --no-block ${unitOf(name)}`);
    await eventually(() => ask("h2", "put /shop/restarted 1"), 60_000, 500);
    await assertSameData(PAIR, on);
    await pair.isUnchanged();
  });

  it("keeps the authentication and the users if the backup is from before them", async () => {
    await runs(`${RESTORE} open.tar --overwrite`);
    await assertShopIsLimited();
  });

  it("goes back if a client writes after the plan, and refuses a second restore meanwhile", async () => {
    await ask("h1", "del /shop/1");
    await pausedAt("sending the backup", "closed.tar");
    const second = await tries(`${RESTORE} open.tar --overwrite`);
    await ask("h2", "put /shop/late written");
    const first = await resumed("CONT");
    assert.deepEqual(
      [second.code, /another restore/.test(second.printed)],
      [2, true],
      second.printed,
    );
    assert.match(first, /^2\n.*"\/shop\/late".*--overwrite/s);
    await eventually(async () => assert.equal(await storedAt("/shop/late"), "written"), 30_000);
    await pair.isUnchanged();
  });

  it("lets neither up nor recover start the members of a killed restore", async () => {
    await pausedAt("stopped h2", "closed.tar --overwrite");
    await resumed("KILL");
    for (const command of [QUICK_UP, "npx dockernet recover --yes"]) {
      const { code, printed } = await tries(command);
      assert.deepEqual(
        [code !== 0, /restore is not finished/.test(printed)],
        [true, true],
        printed,
      );
    }
    assert.equal(await on("h2", "pidof etcd || :"), "");
    await runs(`${RESTORE} closed.tar --overwrite; ${QUICK_UP}`);
    await assertShopIsLimited();
  });

  it("restores a file of etcdctl snapshot save, also gzipped, and refuses a truncated file", async () => {
    await ask("h1", "put /shop/saved 1");
    await ask("h1", "snapshot save /tmp/saved.db");
    const { address } = pair.hosts().settings[0] ?? assert.fail();
    await on("h1", "chmod 644 /tmp/saved.db");
    await runs(
      `scp -q admin@${address}:/tmp/saved.db .; gzip -k saved.db; head -c 16384 saved.db >cut.db`,
    );
    assert.equal((await tries(`${RESTORE} cut.db --overwrite`)).code, 2);
    // The snapshot lacks the v2 key.
    assert.equal((await tries(`${RESTORE} saved.db`)).code, 1);
    for (const words of ["saved.db --overwrite", "saved.db.gz"]) {
      await ask("h1", "del /shop/saved");
      await runs(`${RESTORE} ${words}`);
      assert.equal(await storedAt("/shop/saved"), "1");
    }
    await assertShopIsLimited();
    assert.equal(await on("h1", "find /var/tmp -name 'dockernet*'"), "");
  });

  it("names the backup of a member that has left its pair as doubtful, and prunes nothing", async () => {
    await runs("npx dockernet backup");
    const good = (await runs(`ls ${BACKUPS}`)).trim();
    await ask("h1", "auth disable");
    await on(
      "h1",
      `systemctl stop ${unitOf("h1")}; cd ${folderOf("h1")}; ${FORCE_BY_HAND}
      chown -R --reference=. .; systemctl start ${unitOf("h1")}`,
    );
    const { code, printed } = await tries("npx dockernet backup --keep 1");
    const files = (await runs(`ls ${BACKUPS}`)).trim().split("\n");
    assert.deepEqual([code, files[0], files.length], [1, good, 2], printed);
    assert.match(files[1] ?? "", /\.doubtful\.tar$/);
    assert.ok((await tries(RESTORE)).printed.includes(good));
  });
});
