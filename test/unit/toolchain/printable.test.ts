import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import fc from "fast-check";
import { printable } from "../../../components/internal/util/printable.ts";
import { table } from "../../../lab/commands/terminal/table.ts";
import { PROJECT } from "../../../toolchain/environment.ts";

const SEED = 1;

describe("printable, which sanitises text for a terminal", () => {
  it("escapes control characters, and keeps the values of JSON text", () => {
    const text = fc.string({ unit: "binary" });
    fc.assert(
      fc.property(text, (any) => {
        const shown = printable(any);
        assert.doesNotMatch(shown, /(?!\n)[\p{Cc}\p{Bidi_Control}]/u);
        assert.equal(printable(shown), shown);
        if (!any.includes("@")) assert.equal(JSON.parse(printable(JSON.stringify(any))), any);
      }),
      { seed: SEED },
    );
    // These long inputs would time out if masking passwords took more than linear time.
    for (const part of ["http://a:", "a:=", "@"])
      assert.ok(printable(`${part.repeat(50_000)}/@b:1`));
    assert.equal(printable("one\ttwo\r\n\u001b[31mred"), "one two\n\\u001b[31mred");
  });

  const cases: readonly (readonly [text: string, shown?: string])[] = [
    ["http://ann:secret@proxy:3128", "http://ann:***@proxy:3128"],
    ["http://ann:s@cr/t@proxy", "http://ann:***@proxy"],
    ["postgres://ann:secret@db/state, and more", "postgres://ann:***@db/state, and more"],
    ["https://token@github.com/x", "https://***@github.com/x"],
    ["https_proxy=ann:secret@proxy:3128", "https_proxy=ann:***@proxy:3128"],
    ['{"url": "ann:secret@[::1]:3128"}', '{"url": "ann:***@[::1]:3128"}'],
    ["ssh://root@10.0.0.1:22"],
    ["http://registry:4873/@pulumi/docker"],
    ["container:web@docker-node1"],
    ["publish:port:127.0.0.1:80@docker-node1->container:web@docker-node1"],
    ["etcd:3.5@sha256:4bf3"],
  ];
  for (const [text, shown = text] of cases) {
    it(`${shown === text ? "does not change" : "masks the password in"} ${text}`, () =>
      assert.equal(printable(text), shown));
  }

  it("is applied to the lab command's output, including echoed user input", () => {
    const lab = join(PROJECT, "lab", "lab.ts");
    const { stderr, status } = spawnSync(process.execPath, [lab, "verify", "--\u001b[2J"], {
      encoding: "utf8",
    });
    assert.equal(status, 2);
    assert.match(stderr, /--\\u001b\[2J/);
    assert.ok(!stderr.includes("\u001b"));
  });
});

describe("a table", () => {
  it("aligns columns with wide, combining and control characters and multi-line cells", () => {
    const rows = [
      ["\u7db2\u8def", "a"],
      ["e\u0301\u{1f433}", "b\nc"],
      ["\u001b[31m", "d"],
    ];
    const gap = (width: number) => " ".repeat(width);
    assert.deepEqual(table(rows).split("\n"), [
      `\u7db2\u8def${gap(8)}a`,
      `e\u0301\u{1f433}${gap(9)}b`,
      `${gap(12)}c`,
      `\\u001b[31m${gap(2)}d`,
    ]);
  });
});
