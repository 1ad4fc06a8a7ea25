import assert from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { BUILDS } from "../../../index.ts";
import { describedLab, LAB_NAMES, LABS_BY_ROW, type LabName } from "../../../stacks/labs/index.ts";
import { PROJECT } from "../../../toolchain/environment.ts";

const FOLDER = join(PROJECT, "stacks/labs");

describe("the labs", () => {
  it("match the folders in stacks/labs, each with a description.ts and a build.ts", () => {
    const folders = readdirSync(FOLDER, { withFileTypes: true }).filter((entry) =>
      entry.isDirectory(),
    );
    assert.deepEqual(folders.map(({ name }) => name).sort(), [...LAB_NAMES].sort());
    for (const name of LAB_NAMES) {
      for (const file of ["description.ts", "build.ts"])
        assert.ok(existsSync(join(FOLDER, name, file)), name);
    }
  });

  it("keep their order in LAB_NAMES, which determines their default subnets and ports", () => {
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

  it("stand in index.ts in the order of their tutorial rows", () => {
    const rows = Object.keys(BUILDS).map((name) => describedLab(name as LabName).row);
    assert.deepEqual(
      rows,
      LABS_BY_ROW.map((name) => describedLab(name).row),
    );
  });

  it("each have a lesson in docs/course", () => {
    const lessons = LAB_NAMES.map((name) => (name === "etcd" ? "quorum" : name));
    for (const name of lessons)
      assert.ok(existsSync(join(PROJECT, "docs/course", `${name}.md`)), name);
  });

  it("have unique, ascending tutorial rows, except etcd, which is part of overlay", () => {
    const rows = LABS_BY_ROW.filter((name) => name !== "etcd").map(
      (name) => describedLab(name).row,
    );
    assert.deepEqual(
      rows,
      [...new Set(rows)].sort((a, b) => a - b),
    );
  });
});
