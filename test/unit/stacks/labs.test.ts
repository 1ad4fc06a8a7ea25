import assert from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describedLab, LAB_NAMES, LABS_BY_ROW } from "../../../stacks/labs/index.ts";
import { PROJECT } from "../../../toolchain/environment.ts";

const FOLDER = join(PROJECT, "stacks/labs");

describe("the labs", () => {
  it("have a folder each with a description and a build, and every folder is a lab's", () => {
    const folders = readdirSync(FOLDER, { withFileTypes: true }).filter((entry) =>
      entry.isDirectory(),
    );
    assert.deepEqual(folders.map(({ name }) => name).sort(), [...LAB_NAMES].sort());
    for (const name of LAB_NAMES) {
      for (const file of ["description.ts", "build.ts"])
        assert.ok(existsSync(join(FOLDER, name, file)), name);
    }
  });

  it("keep their places in the list, which pick their subnets and ports", () => {
    const places = [
      "ports",
      "counter",
      "namespaces",
      "bridge",
      "links",
      "isolation",
      "overlay",
      "macvlan",
      "swarm",
      "etcd",
    ];
    assert.deepEqual(LAB_NAMES.slice(0, places.length), places);
  });

  it("have a lesson each", () => {
    const lessons = LAB_NAMES.map((name) => (name === "etcd" ? "quorum" : name));
    for (const name of lessons)
      assert.ok(existsSync(join(PROJECT, "docs/course", `${name}.md`)), name);
  });

  it("are in the order of the rows, no row twice but in etcd, which is a part of overlay", () => {
    const rows = LABS_BY_ROW.filter((name) => name !== "etcd").map(
      (name) => describedLab(name).row,
    );
    assert.deepEqual(
      rows,
      [...new Set(rows)].sort((a, b) => a - b),
    );
  });
});
