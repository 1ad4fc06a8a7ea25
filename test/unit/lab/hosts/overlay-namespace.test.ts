import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { inOverlay } from "../../../../lab/hosts/overlayFacts.ts";
import { writeFiles } from "../../../support/compose/projects.ts";
import { scratchFolder } from "../../../support/workshop.ts";

const ID = "k3v9w2m7q1x8c4b6n0z5j2h7d";

describe("the namespace of an overlay network", () => {
  function search(file: string) {
    const folder = scratchFolder();
    writeFiles(folder, { [file]: "", [`lb_${ID.slice(0, 9)}`]: "" });
    const [program = "", ...words] = inOverlay(ID, 'echo "$at"').map((word) =>
      word.replace("/var/run/docker/netns", folder),
    );
    const { status, stdout } = spawnSync(program, words, { encoding: "utf8" });
    return { status, isFound: stdout.trim() === join(folder, file) };
  }

  for (const file of [`1-${ID.slice(0, 10)}`, `overlay/0-${ID}`]) {
    it(`is found in ${file}`, () => assert.deepEqual(search(file), { status: 0, isFound: true }));
  }

  it("is not found in the file of another network", () =>
    assert.deepEqual(search("overlay/0-another"), { status: 1, isFound: false }));
});
