import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { rerunLesson, withExamples } from "../../../docgen/lessons.ts";
import { withTerminal } from "../../../docgen/terminal.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { LESSONS } from "../../support/lessons/course.ts";
import { difference } from "../../support/lessons/translate.ts";

const read = (name: string) => readFileSync(join(PROJECT, "docs/course", `${name}.md`), "utf8");

describe("the guide on VMs in the same program", () => {
  it("has an up-to-date copy of its example", () => {
    const page = readFileSync(join(PROJECT, "docs/guides/vms-in-program.md"), "utf8");
    assert.deepEqual(page.match(/(?<=^```ts\n).+/gm), ["// examples/hcloud/index.ts"]);
    assert.equal(page, withExamples(page));
  });
});

describe("the pages of the lessons", () => {
  for (const lesson of LESSONS) {
    it(`docs/course/${lesson}.md has the four sections, and an up-to-date copy of its example`, () => {
      const page = read(lesson);
      assert.deepEqual(page.match(/(?<=^## ).+/gm), ["By hand", "In Pulumi", "See it", "Break it"]);
      assert.deepEqual(page.match(/(?<=^```ts\n).+/gm), [`// examples/${lesson}.ts`]);
      assert.equal(page, withExamples(page));
    });

    it(`docs/course/${lesson}.md ends its exercises with a repaired lab`, () => {
      const end =
        read(lesson)
          .split("```")
          .findLast((block) => /^(console|sh)\n/.test(block)) ?? "";
      assert.match(
        end,
        /grep -c FAILED\n0\n$|until npx lab verify .*\n$|drill \w+ --check\nResult: +solved/,
      );
    });
  }

  it("are linked from the course's README and from the tutorial coverage table", () => {
    for (const page of ["README", "../reference/tutorial-coverage"]) {
      for (const lesson of LESSONS)
        assert.ok(read(page).includes(`${lesson}.md)`), `${page}: ${lesson}`);
    }
  });
});

describe("running the commands of a lesson page", () => {
  const block = (language: string, ...lines: string[]) =>
    [`\`\`\`${language}`, ...lines, "```\n"].join("\n");
  const run = (page: string) => withTerminal({}, (terminal) => rerunLesson(page, terminal));

  it("keeps variables between blocks, and updates each command's output even if it fails", async () => {
    const setUp = block("sh", "for n in 1 2; do", "  ALL=$ALL$n; echo hidden", "done");
    const [failing, reading] = ["$ printf $ALL >&2; false", "$ cat"];
    assert.equal(
      await run(setUp + block("console", failing, "old", reading)),
      setUp + block("console", failing, "12", reading),
    );
  });

  it("fails if any command in an `sh` block fails", async () => {
    await assert.rejects(run(block("sh", "expr 40 + 2", "false", "true")), /42/);
  });

  it("fails on a shell syntax error", () => assert.rejects(run(block("console", "$ echo )"))));
});

describe("comparing a lesson's recorded output with new output", () => {
  const line = "6.1  passed  no port of the host leads to web  nothing published";
  const different: readonly (readonly [what: string, page: string, now: string])[] = [
    ["a check that fails", line, line.replace("passed", "FAILED")],
    ["a sentence with different wording", line, line.replace("no port", "none of the ports")],
    ["a different check detail", line, line.replace("nothing published", "127.0.0.1:80->80/tcp")],
    ["a different check number", line, line.replace("6.1", "6.2")],
    ["a missing line", `${line}\n${line}`, line],
    ["an additional line", line, `${line}\n${line}`],
    ["lines in a different order", `${line}\nother`, `other\n${line}`],
    ["a bridge's address instead of a container's", "from 10.170.224.2", "from 10.170.224.1"],
    ["another network's address", "from 10.170.224.2", "from 10.170.225.2"],
    ["docker0 instead of a lab's network", "from 172.17.0.2", "from 10.170.225.2"],
    ["another port", "10.170.224.2:80 open", "10.170.224.2:81 open"],
    [
      "packet loss instead of a reply",
      "1 received, 0% packet loss, time 0ms",
      "0 received, 100% packet loss, time 0ms",
    ],
    ["a namespace that is no longer the host's", "net:[1]\nnet:[1]", "net:[5]\nnet:[4]"],
    ["a namespace that has become the host's", "net:[1]\nnet:[2]", "net:[5]\nnet:[5]"],
    [
      "a veth interface with a different peer",
      "7: eth0@if8: <UP>\n8: veth5642e33@if7: <UP>",
      "7: eth0@if9: <UP>\n8: veth5642e33@if7: <UP>",
    ],
    ["a hit count that was reset", "seen 7 times\n7", "seen 7 times\n1"],
    ["failures instead of none", "0", "2"],
  ];
  for (const [what, page, now] of different) {
    it(`reports a difference for ${what}`, () => assert.notEqual(difference(page, now), undefined));
  }

  it("reports the first difference, with the page's line and the new line", () => {
    assert.equal(
      difference("one\nseen 1 times\nthree 0123456789ab", "one\nseen 5 times\nFAILED ba9876543210"),
      "on the page: three 0123456789ab\nnow:         FAILED ba9876543210",
    );
    assert.equal(difference("one", "one\ntwo"), "on the page: nothing\nnow:         two");
  });
});
