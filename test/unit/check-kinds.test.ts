import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { basename, join } from "node:path";
import { KINDS } from "../../lab/checks/kinds.ts";
import { PROJECT } from "../../toolchain/environment.ts";

describe("the kinds of checks", () => {
  it("are all in the list, and named like their files", () => {
    const files = globSync("*.ts", { cwd: join(PROJECT, "lab", "checks", "kinds") });
    assert.deepEqual(Object.keys(KINDS).sort(), files.map((file) => basename(file, ".ts")).sort());
    for (const [name, { schema }] of Object.entries(KINDS)) assert.equal(schema.shape.kind?.value, name);
  });

  it("say how they prove a check, and what a failure may come from", () => {
    for (const { how, mayBe } of Object.values(KINDS)) {
      for (const text of [how, mayBe]) assert.match(text, /^\S.*[^.]$/);
    }
  });
});
