import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import fc from "fast-check";
import { type EtcdKey, listedKeys, pairsOf, UnlistedKeys } from "../../../../lab/etcd/keys.ts";
import { copyProblem, type Indexes } from "../../../../lab/etcd/verifyCopy.ts";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { ScriptOutput } from "../../../../lab/hosts/stream.ts";
import { listOf } from "../../../support/assertions.ts";
import { fakePrograms } from "../../fakes.ts";
import { KEYS, sorted, v2, v3 } from "./backups.ts";

const SCRIPT = new URL("../../../../lab/etcd/keys.sh", import.meta.url);
const hashOf = (text: string) => createHash("sha256").update(text).digest("hex");

function read(...lines: string[]): Promise<EtcdKey[]> {
  const output = new ScriptOutput(Readable.from([Buffer.from(`${lines.join("\n")}\n`)]));
  return listOf(listedKeys(output, "a"));
}

describe("a listing of etcd's keys", () => {
  it("gives the v2 keys in order and the v3 keys, without keys that have a TTL or a lease", async () => {
    const nodes = [
      { key: "/d", dir: true, nodes: [{ key: "/d/e", sha256: "hashed", modifiedIndex: 5 }] },
      { key: "/gone", value: "2", modifiedIndex: 4, expiration: "2026-11-24T16:21:27Z" },
      { key: "/a", value: "1", modifiedIndex: 3 },
    ];
    const keys = await read(
      `v2 ${JSON.stringify({ node: { dir: true, nodes } })}`,
      'v3 {"key":"YQ==","mod_revision":2,"value":"Yg=="}',
      'v3 {"key":"bA==","mod_revision":3,"lease":7587867094399482884}',
      "listed",
    );
    assert.deepEqual(keys, [
      v2("/a", 3, hashOf("1")),
      v2("/d/e", 5, "hashed"),
      v3("a", 2, hashOf("Yg==")),
    ]);
  });

  it("rounds no index, and changes no value that looks like a number's field", async () => {
    const value = '":7587867094399482885';
    const node = `{"key":"/a","value":${JSON.stringify(value)},"modifiedIndex": 7587867094399482884}`;
    const [key] = await read(`v2 {"node":${node}}`, "listed");
    assert.deepEqual([key?.index, key?.value], ["7587867094399482884", hashOf(value)]);
  });

  for (const line of ["unlisted", "v2 {}", 'v3 {"key":"YQ==","mod_rev'])
    it(`is not whole with the line ${line}`, () =>
      assert.rejects(read(line, "listed"), UnlistedKeys));
});

describe("the script that lists the v3 keys in pages", () => {
  // Each page is a response to a transaction. The keys are "-\0" with the value b at revision 300,
  // and e without a value; then l, which has a lease.
  const PAGES = {
    protobuf: [
      "0a021802 1001 1a15 0a13 120a0a022d0018ac022a0162 12050a01651803",
      "0a021802 1001 1a0b 0a09 12070a016c18043007",
    ].map((hex) => Buffer.from(hex.replaceAll(" ", ""), "hex")),
    json: [
      [
        { key: "LQA=", mod_revision: 300, value: "Yg==" },
        { key: "ZQ==", mod_revision: 3 },
      ],
      [{ key: "bA==", mod_revision: 4, lease: 7 }],
    ].map((kvs) =>
      JSON.stringify({ responses: [{ Response: { response_range: { kvs, count: 3 } } }] }),
    ),
  };

  function list(format: keyof typeof PAGES, secondExitCode: number) {
    const { folder, sh } = fakePrograms();
    for (const [index, page] of PAGES[format].entries())
      writeFileSync(join(folder, `page${index}`), page);
    const call = `${format === "json" ? "command() { return 1; }" : ""}
      serves_v2() { return 1; }
      is_serving() { :; }
      print_page_limit() { echo 2; }
      ctl_on_input() {
        case $(cat) in
        *'-- "\\x00"'*) cat ${folder}/page0 ;;
        *'-- "\\x65\\x00"'*) cat ${folder}/page1; return ${secondExitCode} ;;
        *) return 1 ;;
        esac
      }
      list_keys url`;
    const { stdout } = sh(etcdScriptText(SCRIPT, call, { NAME: "a" }));
    return read(...stdout.split("\n").slice(1));
  }

  for (const format of ["protobuf", "json"] as const) {
    it(`goes on after the last key of a full page in ${format}`, async () =>
      assert.deepEqual(await list(format, 0), [
        v3("-\0", 300, hashOf("Yg==")),
        v3("e", 3, hashOf("")),
      ]));
    it(`gives no listing if etcdctl fails after a page in ${format}`, () =>
      assert.rejects(list(format, 1), UnlistedKeys));
  }
});

describe("two sorted lists of keys", () => {
  it("are paired by name, for any binary names", () => {
    const names = fc.uniqueArray(
      fc.uint8Array({ maxLength: 2, min: 0, max: 255 }).map((bytes) => v3(Buffer.from(bytes)).key),
    );
    const keysOf = (keys: string[]) => sorted(keys.map((key) => ({ ...v3(""), key })));
    const property = fc.asyncProperty(names, names, async (left, right) => {
      const pairs = await listOf(pairsOf(keysOf(left), keysOf(right)));
      const found = pairs.map(([one, other]) => [
        (one ?? other)?.key,
        Boolean(one),
        Boolean(other),
      ]);
      const all = [...new Set([...left, ...right])];
      assert.deepEqual(
        found.sort(),
        all.map((key) => [key, left.includes(key), right.includes(key)]).sort(),
      );
    });
    return fc.assert(property, { seed: 1, numRuns: 50 });
  });
});

describe("the verification of a copy", () => {
  const BEFORE: Indexes = { v2: 4n, v3: 2n };
  const LATER: Indexes = { v2: 4n, v3: 9n };
  const [network, a] = KEYS as [EtcdKey, EtcdKey];
  const CASES: [what: string, copy: EtcdKey[], live: EtcdKey[], after: Indexes, wrong?: string][] =
    [
      ["an equal copy", KEYS, KEYS, BEFORE],
      ["a key that has changed since", KEYS, [network, v3("a", 9, "new")], LATER],
      ["a key that is new since", KEYS, [...KEYS, v3("b", 3)], LATER],
      ["a key that may have been deleted since", KEYS, [network], LATER],
      ["a missing v2 key", [a], KEYS, LATER, network.key],
      ["a missing v3 key", [network], KEYS, LATER, '"a"'],
      ["another value", [network, v3("a", 2, "other")], KEYS, LATER, '"a"'],
      ["another index", [v2(network.key, 3), a], KEYS, BEFORE, network.key],
      ["a further key of an API without changes", [...KEYS, v2("/x")], KEYS, LATER, "/x"],
    ];
  for (const [what, copy, live, after, wrong] of CASES)
    it(`${wrong ? "fails" : "passes"} for ${what}`, async () => {
      const problem = await copyProblem(sorted(copy), sorted(live), BEFORE, async () => after);
      assert.equal(problem?.includes(wrong ?? ""), wrong === undefined ? undefined : true, problem);
    });
});
