import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../toolchain/environment.ts";
import { writeFiles } from "../support/compose/projects.ts";
import { blocksOfGuide, RECIPES } from "../support/guides.ts";
import { scratchFolder } from "../support/workshop.ts";
import { fakePrograms } from "./fakes.ts";

/** The files that the manual's commands write, relative to the folder in which the commands run. */
const WRITTEN = ["../shop.dump", ".keys/known_hosts", "vagrant.ssh"];
const PROGRAMS = ["pulumi", "ssh", "vagrant"];
const REDIRECTION = / >(?!\/dev\/null)[\w.~/$"]/;

/** Returns the blocks and inline commands of the manual that redirect output to a file. */
function writingRecipes(): string[] {
  const pages = globSync(["README.md", "docs/**/*.md", "template*/*.yaml"], { cwd: PROJECT });
  return pages.flatMap((page) => {
    const code = readFileSync(join(PROJECT, page), "utf8").matchAll(/```(.*?)```|`(.*?)`/gs);
    return [...code]
      .map(([, block, inline = ""]) => block?.replace(/^.*\n/, "") ?? inline)
      .filter((text) => REDIRECTION.test(text));
  });
}

describe("the manual's commands", () => {
  const { program, sh } = fakePrograms();
  const recipes = writingRecipes();

  /** Returns the content of `file` after a recipe whose programs all run `script`. */
  function contentAfter(recipe: string, file: string, script: string): string {
    const folder = join(scratchFolder(), "project");
    writeFiles(folder, Object.fromEntries(WRITTEN.map((path) => [path, "last good"])));
    for (const name of PROGRAMS) program(name, script);
    sh(`cd ${folder} || exit\n${recipe}`, { env: { HOME: folder } });
    return readFileSync(join(folder, file), "utf8");
  }

  it("write no file that this test does not know", () => {
    const files = recipes.map((recipe) => WRITTEN.find((file) => recipe.includes(file)) ?? recipe);
    assert.deepEqual(files.sort(), WRITTEN);
  });

  for (const file of WRITTEN) {
    it(`replace ${file} only if the program that prints the content succeeds`, () => {
      const recipe = recipes.find((each) => each.includes(file)) ?? assert.fail(file);
      assert.equal(contentAfter(recipe, file, "exit 255"), "last good");
      assert.equal(contentAfter(recipe, file, "echo half; exit 1"), "last good");
      assert.match(contentAfter(recipe, file, "echo whole"), /whole/);
    });
  }

  it("edit only lines that the template has once", () => {
    for (const { file, edits } of Object.values(RECIPES)) {
      const lines = readFileSync(join(PROJECT, "template-hosts", file), "utf8").split("\n");
      for (const [before] of edits)
        assert.equal(lines.filter((line) => line === before).length, 1, before);
    }
  });

  it("keep visitors out if the restore into a new PostgreSQL fails", () => {
    const recipe = `touch ../shop.dump\n${RECIPES.majorVersion.commands}`;
    const folder = join(scratchFolder(), "project");
    writeFiles(folder, { "compose.yaml": "" });
    program("pulumi", 'echo "proxies: $PROXY_REPLICAS"');
    program("ssh", "exit 1");
    assert.equal(sh(`cd ${folder} || exit\n${recipe}`).stdout, "proxies: 0\n");
    program("ssh", "exit 0");
    assert.equal(sh(`cd ${folder} || exit\n${recipe}`).stdout, "proxies: 0\nproxies: \n");
  });

  it("keep the stored password if the database does not take the new password", () => {
    const blocks = blocksOfGuide("operating-application.md");
    const recipe = blocks.find((block) => block.includes("alter user")) ?? assert.fail();
    program("openssl", "echo new");
    program("pulumi", 'echo "$1"');
    program("ssh", "exit 255");
    assert.equal(sh(recipe).stdout, "");
    program("ssh", "exit 0");
    assert.equal(sh(recipe).stdout, "config\nup\n");
  });
});
