import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../components/internal/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { NEWEST } from "../support/released/releases.ts";
import { compileVersions } from "../support/released/types.ts";

/** package-contents.test.ts asserts that this file has the declarations of the built package. */
const REPORT = "docs/reference/api.txt";
const reportAt = (commit: string) => run("git", ["show", `${commit}:${REPORT}`], { cwd: PROJECT });

/** The changelog's changes to the types of the newest release. Empty this list at each release. */
const ANNOUNCED: string[] = ["read EtcdClusterArgs.clients", "read EtcdOfHostsArgs.clients"];

const CHANGES = [
  ["interface A { a: string }", "interface A { a: string; b?: 1 }", []],
  ["interface A { a: string }", "interface A { a: string; b: 1 }", ["pass A"]],
  ["interface A { a: string }", "interface A { a?: string }", ["read A.a"]],
  ["interface A { a: 1 | 2 }", "interface A { a: 1 }", ["pass A.a"]],
  ["interface A { a?: { b: 1; c?: 1 }[] }", "interface A { a?: { b: 1 }[] }", ["missing A.a.c"]],
  ["type A = 1", "type B = 1", ["missing A"]],
  ["class A { a: 1 }", "class A { a: 1; b: 1 }", []],
  ["class A { a: pulumi.Output<1> }", "class A { a: pulumi.Output<1 | 2> }", ["read A"]],
  ["const f: (a: 1 | 2) => 1", "const f: (a: 1) => 1", ["read f"]],
] as const;

describe("the exported types", function () {
  this.timeout(120_000);
  let breaks: ReturnType<typeof compileVersions>;

  before(async () => {
    const samples = CHANGES.flatMap(([former, current], index) => [
      [`former${index}`, `export declare ${former}`],
      [`current${index}`, `export declare ${current}`],
    ]);
    breaks = compileVersions({
      ...Object.fromEntries(samples),
      released: await reportAt(NEWEST.commit),
      current: readFileSync(join(PROJECT, REPORT), "utf8"),
    });
  });

  it("can be read and passed as in the newest release, apart from the changelog's changes", () => {
    assert.deepEqual(breaks("released", "current"), ANNOUNCED);
  });

  for (const [index, [former, current, expected]] of CHANGES.entries()) {
    it(`from ${former} to ${current} break [${expected}]`, () => {
      assert.deepEqual(breaks(`former${index}`, `current${index}`), expected);
    });
  }
});
