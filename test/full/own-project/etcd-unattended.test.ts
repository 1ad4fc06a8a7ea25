import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { packEtcd } from "../../support/etcd/archive.ts";
import { unitOf } from "../../support/etcd/onVms.ts";
import { asClient, keepCredentials, nestedPut } from "../../support/etcd/ownProgram.ts";
import { PAIR, pairOfRelease } from "../../support/etcd/upgradedPair.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";

const SHOP = { name: "shop", prefixes: { "/shop/": "readwrite", "/config/": "read" } };
const GRPC_PERMISSION_DENIED = "7";

describe("an etcd pair from 2.0.0 that runs without attention, and then limits its clients", function () {
  this.timeout(900_000);
  this.bail(true);
  const flags = { "quota-backend-bytes": "16777216" };
  const pair = pairOfRelease({ clients: ["shop", "blog", "old"], compaction: "off", flags });
  const { on, ask, runs, tries, edit } = pair;
  const fileOn = (name: string) => on("h1", `cat /etc/${unitOf("h1")}/now/${name}`);
  const as = (name: string, words: string) => on("h1", asClient(name, words));
  const isDenied = (name: string, words: string) =>
    assert.rejects(as(name, words), /permission denied|user name/);

  async function refuses(command: string, pattern: RegExp): Promise<void> {
    const { code, printed } = await tries(command);
    assert.deepEqual([code !== 0, pattern.test(printed)], [true, true], printed);
  }

  before(() => pair.installCheckout());

  it("removes a plain name only with a new CA, whatever the hosts' /etc/environment says", async () => {
    const variables = "ETCDCTL_ENDPOINTS=https://127.0.0.1:1 ETCDCTL_CACERT=/none ETCD_NAME=other";
    for (const name of PAIR) {
      await on(
        name,
        `printf '%s\\n' ${variables} >/etc/environment; echo head >/root/.curlrc
        sed -i '1a session required pam_env.so' /etc/pam.d/sudo`,
      );
    }
    await edit({ clients: ["shop", "blog"] });
    await refuses("pulumi preview", /\bold\b.*prefixes.*rotation/s);
    await edit({ rotation: "first" });
    assert.match(await runs(QUICK_UP), /removed client/);
    // These certificates have 10 of their 3650 days left.
    const date = `[ "$*" = +%s ] && exec /bin/date -d "3640 days ago" +%s; exec /bin/date "$@"`;
    await runs(`mkdir ~/past; echo '${date}' >~/past/date`);
    await edit({ rotation: "second" });
    await runs(`chmod +x ~/past/date; PATH=~/past:$PATH ${QUICK_UP}`);
    await assert.rejects(as("old", "--command-timeout 2s get /shop/"));
  });

  it("warns in a backup of certificates that expire soon", async () => {
    assert.match(
      await runs("npx dockernet backup early.tar 2>&1 >/dev/null"),
      /^warning: .* 9 days.*pulumi up/,
    );
    for (const name of PAIR) await on(name, "rm /root/.curlrc");
  });

  it("renews the certificates in a plain up and not in a plan, and keeps the CA", async () => {
    const [starts, ca] = [await pair.starts(), await fileOn("ca.pem")];
    await runs("pulumi preview --save-plan plan.json; pulumi up --yes --plan plan.json");
    assert.deepEqual(await pair.starts(), starts);
    assert.match(await runs("pulumi up --yes"), /will restart etcd member h2 \(new certificates\)/);
    const left = Date.parse(new X509Certificate(await fileOn("cert.pem")).validTo) - Date.now();
    assert.deepEqual([Math.round(left / 86_400_000), await fileOn("ca.pem")], [3650, ca]);
    await pair.isUnchanged();
    await keepCredentials(pair.owner(), pair.hosts());
  });

  it("fails an update in which no member confirms a quorum", async () => {
    for (const name of PAIR) await on(name, `systemctl kill --signal STOP ${unitOf(name)}`);
    await refuses(QUICK_UP, /no member confirms a quorum/);
    for (const name of PAIR) await on(name, `systemctl kill --signal CONT ${unitOf(name)}`);
    await runs(QUICK_UP);
  });

  it("asks for a compaction once a cluster without one has used half of its quota", async () => {
    await edit({ compaction: undefined });
    await pair.isUnchanged();
    const write = `head -c 1000000 /dev/zero | tr '\\0' x | (${etcdctl("h1", "put large")})`;
    await on("h1", `for _ in $(seq 9); do ${write}; done; sleep 1`);
    await refuses("pulumi preview", /compaction.*"off"/);
    await edit({ compaction: "off", flags: { "quota-backend-bytes": "67108864" } });
  });

  it("refuses prefixes on Debian's etcd, and enforces them after the suggested upgrade", async () => {
    await edit({ clients: [SHOP, "blog"] });
    await refuses("pulumi preview", /3\.5\.16.*version: "3\.5\.37"/s);
    await edit({}, await packEtcd("3.5"));
    await ask("h1", "user add own --no-password");
    assert.match(await runs("pulumi up --yes"), /will limit the client shop/);
    assert.deepEqual(
      [await as("shop", "put /shop/1 1"), await as("blog", "put /config/1 1")],
      ["OK", "OK"],
    );
    assert.equal(await as("shop", "get --print-value-only /config/1"), "1");
    for (const words of ["put /config/1 2", "get /shop0", "member remove 1"])
      await isDenied("shop", words);
    assert.equal(await ask("h1", "user get own"), "User: own\nRoles:");
    await pair.isUnchanged();
  });

  it("keeps a limited client out of other keys in a nested transaction, and in the JSON gateway", async () => {
    const statuses = [
      await on("h1", nestedPut("shop", "/shop/2")),
      await on("h1", nestedPut("shop", "/other")),
    ];
    assert.deepEqual(statuses, ["0", GRPC_PERMISSION_DENIED]);
    await on(
      "h1",
      `cd /root/shop; curl --silent --cacert ca.pem --cert cert.pem --key key.pem --header Accept: \\
        --data '{"key":"${btoa("/other")}","value":"eA=="}' https://127.0.0.1:2379/v3/kv/put`,
    );
    assert.equal(await ask("h1", "get /other"), "");
  });

  it("shows other rights as drift, and takes them back", async () => {
    await ask("h1", "role grant-permission dockernet-shop --prefix readwrite ''");
    await ask("h1", "user grant-role shop root");
    await ask("h1", "user delete blog");
    assert.match(await runs("pulumi up --yes"), /drift: .*shop, blog/);
    await isDenied("shop", "get /other");
    assert.equal(await as("blog", "put /blog 1"), "OK");
  });

  it("revokes a removed client, also in a restore of an earlier backup, and keeps the authentication on", async () => {
    await runs("npx dockernet backup late.tar");
    await edit({ clients: ["blog"] });
    await runs(QUICK_UP);
    await isDenied("shop", "get /shop/1");
    for (const file of ["late.tar", "early.tar"]) {
      await runs(`npx dockernet restore ${file} --yes --overwrite`);
      await isDenied("shop", "get /shop/1");
      assert.equal(await as("blog", "put /blog 2"), "OK");
    }
    await pair.isUnchanged();
  });
});
