import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../../../toolchain/environment.ts";

/** The folders whose scripts follow the rules for host scripts in CONTRIBUTING.md. */
const FOLDERS = [
  "etcd",
  "host/{docker,guard,library,script}",
  "overlay/{engine,network}",
  "swarm/cluster",
];

/** A quoted text of at least five words is a message, and a word with "://" a link. */
const MESSAGE_OR_LINK = /"[^"]*?(?:[\w$,.:;'()-]+ ){4}.*"|\S+:\/\/\S+/;

function linesOf(pattern: string) {
  return globSync(pattern, { cwd: PROJECT }).flatMap((file) =>
    readFileSync(join(PROJECT, file), "utf8")
      .split("\n")
      .map((text, index) => ({ place: `${file}:${index + 1}`, text })),
  );
}

const placesOf = (lines: readonly { place: string }[]) => lines.map(({ place }) => place);

describe("the style of host scripts", () => {
  for (const folder of FOLDERS) {
    it(`has lines of at most 100 columns in ${folder}, apart from messages`, () => {
      const lines = linesOf(`components/${folder}/**/*.sh`);
      assert.notEqual(lines.length, 0);
      const tooLong = lines.filter(({ text }) => text.replace(MESSAGE_OR_LINK, "").length > 100);
      assert.deepEqual(placesOf(tooLong), []);
    });
  }

  it("keeps no result in the nameless variable `found`", () => {
    const lines = linesOf("components/**/*.sh");
    assert.deepEqual(placesOf(lines.filter(({ text }) => /\$\{?found\b/.test(text))), []);
  });
});
