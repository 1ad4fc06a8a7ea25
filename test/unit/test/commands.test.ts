import assert from "node:assert/strict";
import { globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { runInLanes } from "../../runner/lanes.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("npx mocha", () => {
  /** Returns the files that mocha would load with these arguments. */
  async function filesFor(...args: string[]): Promise<string[]> {
    const options = 'require("mocha/lib/cli/options.cjs").loadOptions(process.argv.slice(2))';
    const printed = await run(process.execPath, [
      "--print",
      `JSON.stringify(${options})`,
      "mocha",
      ...args,
    ]);
    const { _: patterns, ignore = [] } = JSON.parse(printed);
    return globSync(patterns, { exclude: ignore as string[] });
  }

  it("loads only a named file, even a file that needs tools", async () => {
    for (const file of ["test/unit/links.test.ts", "test/unit/stored.tools.test.ts"])
      assert.deepEqual(await filesFor("--bail", file), [file]);
  });

  it("loads the unit tests if no file is named, also if an option's value is a folder's name", async () => {
    const files = await filesFor();
    assert.ok(files.includes("test/unit/links.test.ts"));
    assert.ok(files.every((file) => file.startsWith("test/unit/")));
    assert.deepEqual(await filesFor("--grep", "lab"), files);
  });

  it("loads no file that reads a Compose project", async () => {
    const usesCompose = (file: string) => /\bwriteProject\(/.test(readFileSync(file, "utf8"));
    assert.deepEqual(
      (await filesFor()).filter(usesCompose),
      [],
      "name such a file *.tools.test.ts",
    );
  });
});

describe("npm test", () => {
  it("prints the whole output of a failed suite, and nothing of a suite that passed", async () => {
    const folder = join(scratchFolder(), "test", "unit");
    mkdirSync(folder, { recursive: true });
    const bodies = { green: "", red: "throw new Error();" };
    const suites = Object.entries(bodies).map(([name, body]) => {
      const file = relative("", join(folder, `${name}.test.mjs`));
      writeFileSync(
        file,
        `describe("a", () => { it("b", () => { console.log("said ${name}"); ${body} }); });`,
      );
      return { name, files: [file] };
    });
    const printed: string[] = [];
    const { log } = console;
    console.log = (text) => printed.push(text);
    try {
      await runInLanes(suites, [{}], {
        filter: [],
        signal: new AbortController().signal,
        logFolder: folder,
      });
    } finally {
      console.log = log;
    }
    assert.deepEqual(printed.join().match(/said \S+/g), ["said red"]);
    assert.match(printed.join(), /red\.test\.mjs:\d+/);
  });
});
