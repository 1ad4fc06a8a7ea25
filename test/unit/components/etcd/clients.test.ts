import assert from "node:assert/strict";
import {
  clientsProblem,
  declaredClient,
  limitsClients,
} from "../../../../components/etcd/args/clients.ts";
import { needsAuthentication, nextAccess } from "../../../../components/etcd/clients/access.ts";
import { sourceForPrefixes } from "../../../../components/etcd/clients/plan.ts";
import { inFakeCluster } from "./fakeCluster.ts";

const SHOP = { name: "shop", prefixes: { "/shop/": "readwrite" } } as const;
const SHOP_RANGE = `${btoa("/shop/")} ${btoa("/shop0")}`;
type Clients = Parameters<typeof clientsProblem>[0];

/** Returns ACCESS after updates with these lists of clients. */
function accessAfter(...updates: Clients[]): string {
  let access = "";
  let names: string[] = [];
  for (const clients of updates.map((list) => list.map(declaredClient))) {
    access = nextAccess(access, names, clients);
    names = clients.map(({ name }) => name);
  }
  return access;
}

describe("the argument clients of an etcd cluster", () => {
  for (const client of [
    { name: "shop" },
    { name: "shop", prefixes: {} },
    { name: "shop", prefixes: ["/shop/"] },
    { name: "shop", prefixes: { "/shop/": "write" } },
    { name: "shop", prefixes: { "/shop\n": "read" } },
    { name: "root", prefixes: SHOP.prefixes },
    { prefixes: SHOP.prefixes },
    null,
  ])
    it(`refuses ${JSON.stringify(client)}`, () =>
      assert.ok(clientsProblem([client as never], true)));

  for (const [prefix, key, end] of [
    ["/shop/", "/shop/", "/shop0"],
    ["", "\0", "\0"],
    ["-a 'b'", "-a 'b'", "-a 'b("],
    ["é", "é", "ê"],
  ] as const)
    it(`turns the prefix "${prefix}" into its range`, () => {
      const clients = [{ name: "a", prefixes: { [prefix]: "read" } }] as const;
      const [from = "", to = ""] = accessAfter(clients).split(" ").slice(-2);
      const bounds = [from, to].map((bound) => String(Buffer.from(bound, "base64")));
      assert.deepEqual([clientsProblem(clients, true), bounds], [undefined, [key, end]]);
    });

  const CASES: [what: string, updates: Clients[], revoked: string[], isOn: boolean][] = [
    ["prefixes", [[SHOP, "blog"]], [], true],
    ["a plain name that goes with the first prefixes", [["old"], [SHOP]], ["old"], true],
    ["the last client, two updates ago", [[SHOP], [], []], ["shop"], true],
    ["a revoked client that is back as a plain name", [[SHOP], [], ["shop"]], [], false],
  ];
  for (const [what, updates, revoked, isOn] of CASES)
    it(`revokes [${revoked}], and ${isOn ? "needs" : "leaves"} the authentication, for ${what}`, () => {
      const access = accessAfter(...updates);
      const found = access.match(/(?<=^revoked ).*/gm) ?? [];
      assert.deepEqual([found, needsAuthentication(access)], [revoked, isOn]);
    });

  it("manages no user for plain names", () => assert.equal(accessAfter(["a", "b"], ["a"]), ""));

  it("needs a release with all fixes, on the workstation and on the host", () => {
    const limiting = ["3.5.37", "3.5.100", "3.6.18"];
    const all = [...limiting, "3.4.45", "3.5.16", "3.5.36", "3.5.4", "3.6.17"];
    const passesOnHost = (version: string) =>
      inFakeCluster("member.sh", {}, `check_etcd_version ${version} it`, {
        V2: "no",
        LEAST_VERSIONS: "3.5.37 3.6.18",
      }).status === 0;
    assert.deepEqual([all.filter(limitsClients), all.filter(passesOnHost)], [limiting, limiting]);
  });

  it("takes the archive for a new cluster and keeps it, but never changes a source unasked", () =>
    assert.deepEqual(
      [
        sourceForPrefixes("either", []),
        sourceForPrefixes("either", [{ source: "archive" }]),
        sourceForPrefixes("either", [{ source: "either" }]),
        sourceForPrefixes("package", []),
      ],
      ["archive", "archive", "either", "package"],
    ));
});

describe("the changes of etcd's users and roles", () => {
  /** `users` has the roles of each user, and `roles` the permissions of each role. */
  function changes(access: string, state: string, users: object, roles: object): string[] {
    const answers = (texts: object) =>
      Object.entries(texts)
        .map(([name, text]) => `${name}) echo '${text}' ;;`)
        .join(" ");
    const lists = { user: Object.keys(users).join("\n"), role: Object.keys(roles).join("\n") };
    const code = `print_authentication() { echo ${state}; }
      ask_auth() { case $1 in ${answers(lists)} esac; }
      print_roles_of() { case $1 in ${answers(users)} esac; }
      list_permissions() { case $1 in ${answers(roles)} esac; }
      list_rights_changes`;
    const variables = { ACCESS: access, CLIENT_URL: "http://a:2379" };
    const { status, stdout, stderr } = inFakeCluster("clients.sh", {}, code, variables);
    assert.equal(status, 0, stderr);
    return stdout.match(/(?<=^\S+ ).+/gm) ?? [];
  }
  const ACCESS = accessAfter([SHOP, "blog"]);
  const FULL = ["root", "etcd-member", "etcd-client", "blog"];
  const USERS = {
    ...Object.fromEntries(FULL.map((name) => [name, `dockernet-${name} root`])),
    shop: "dockernet-shop",
    own: "own",
  };
  const ROLES = {
    ...Object.fromEntries(FULL.map((name) => [`dockernet-${name}`, ""])),
    "dockernet-shop": `readwrite ${SHOP_RANGE}`,
  };

  it("give all rights to the cluster's own users and to plain names, and then enable", () => {
    const found = changes(ACCESS, "off", { own: "" }, {});
    const roots = found.filter((line) => /^user grant-role \S+ root$/.test(line));
    assert.deepEqual(
      [roots.map((line) => line.split(" ")[2]), found.at(-1), /\bown\b/.test(found.join())],
      [FULL, "auth enable", false],
    );
  });

  it("are none if everything is as declared", () =>
    assert.deepEqual(changes(ACCESS, "on", USERS, ROLES), []));

  it("widen nobody's rights if the authentication was turned on by hand", () =>
    assert.deepEqual(changes(ACCESS, "on", { root: "root", shop: "shop", blog: "blog" }, {}), [
      "role add dockernet-shop",
      `grant dockernet-shop readwrite ${SHOP_RANGE}`,
      "user grant-role shop dockernet-shop",
      "user revoke-role shop shop",
    ]));

  it("leave a user alone that someone has added before its name is listed", () =>
    assert.deepEqual(changes(accessAfter([SHOP, "blog", "own"]), "on", USERS, ROLES), []));

  it("change a permission's type without a gap, and take another range away", () => {
    const roles = { ...ROLES, "dockernet-shop": `read ${SHOP_RANGE}\nwrite YQ== -` };
    assert.deepEqual(changes(ACCESS, "on", USERS, roles), [
      `grant dockernet-shop readwrite ${SHOP_RANGE}`,
      "revoke dockernet-shop write YQ== -",
    ]);
  });

  it("delete a removed client, and never disable", () =>
    assert.deepEqual(changes(accessAfter([SHOP, "blog"], ["blog"]), "on", USERS, ROLES), [
      "user delete shop",
      "role delete dockernet-shop",
    ]));
});
