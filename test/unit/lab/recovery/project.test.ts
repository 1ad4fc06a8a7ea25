import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { programFolder, projectFolder } from "../../../../lab/recovery/project.ts";
import { scratchFolder } from "../../../support/workshop.ts";

function projectWith(settings: string | Buffer): string {
  const project = scratchFolder();
  mkdirSync(join(project, "src"));
  writeFileSync(join(project, "src/index.ts"), "");
  writeFileSync(join(project, "Pulumi.yaml"), settings);
  return project;
}

describe("the folders of a Pulumi project", () => {
  const MAIN = "name: site\nmain: src/\n";

  it("are the project's own folder without `main`, also when asked from a subfolder", () => {
    const project = projectWith("name: site\n");
    assert.equal(projectFolder(join(project, "src")), project);
    assert.equal(programFolder(project), project);
  });

  for (const [title, settings] of Object.entries({
    "a folder as `main`": MAIN,
    "a file as `main`": "main: src/index.ts\n",
    "a byte-order mark and CRLF": `\ufeff${MAIN.replaceAll("\n", "\r\n")}`,
    "UTF-16LE": Buffer.from(`\ufeff${MAIN}`, "utf16le"),
    "UTF-16BE": Buffer.from(`\ufeff${MAIN}`, "utf16le").swap16(),
  }))
    it(`have the program in src for a Pulumi.yaml with ${title}`, () => {
      const project = projectWith(settings);
      assert.equal(programFolder(project), join(project, "src"));
    });
});
