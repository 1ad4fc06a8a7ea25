import assert from "node:assert/strict";
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../toolchain/environment.ts";
import { linksOf } from "../support/links.ts";

const found = (...patterns: string[]) => globSync(patterns, { cwd: PROJECT });
const text = (file: string) => readFileSync(join(PROJECT, file), "utf8");
const anchors = (page: string) =>
  [...text(page).matchAll(/^#+ (.+)$/gm)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replace(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
const isBroken = ({ file, anchor }: { file: string; anchor?: string }) =>
  !existsSync(join(PROJECT, file)) || (anchor !== undefined && !anchors(file).includes(anchor));

describe("the manual", () => {
  const pages = found(
    "*.md",
    "*/README.md",
    "{docs,components,toolchain,template,examples}/**/*.md",
  );

  it("links to existing files and headings only", () => {
    const links = pages.flatMap((page) => linksOf(page));
    assert.ok(links.length > 100);
    assert.deepEqual(links.filter(isBroken), []);
  });

  it("contains every docs/ page and heading that a source file or another page mentions", () => {
    const sources = found(
      "*.{ts,js,yaml}",
      "{bench,components,docgen,examples,lab,template,toolchain}/**/*.{ts,js,cjs,sh,yaml}",
      "stacks/**/*.ts",
    );
    const named = [...sources, ...pages].flatMap((from) =>
      [...text(from).matchAll(/(?<![\w/])(docs\/[a-z/-]+\.md)(?:#([\w-]+))?/g)].map(
        ([, file = "", anchor]) => ({
          from,
          file,
          anchor,
        }),
      ),
    );
    assert.ok(named.some(({ from }) => from.startsWith("lab/")));
    assert.deepEqual(named.filter(isBroken), []);
  });

  it("links to every page from an index", () => {
    const indexes = found("docs/**/README.md", "CONTRIBUTING.md");
    const links = indexes.flatMap((index) => linksOf(index));
    const listed = ["docs/README.md", ...links.map(({ file }) => file)];
    assert.deepEqual(
      found("docs/**/*.md").filter((page) => !listed.includes(page)),
      [],
    );
  });
});
