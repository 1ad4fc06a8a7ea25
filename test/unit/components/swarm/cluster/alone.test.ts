import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { shellScript } from "../../../../../components/internal/shell/facts.ts";
import { fakePrograms } from "../../../fakes.ts";

const ALONE = new URL("../../../../../components/swarm/cluster/alone.sh", import.meta.url);

describe("the copy of a manager's data before a forced new swarm", () => {
  function copyAfter(preparation: string, programs: Readonly<Record<string, string>> = {}) {
    const { folder, program, sh } = fakePrograms();
    for (const [name, text] of Object.entries({ docker: "exit 1", ...programs }))
      program(name, text);
    const call = `set -e; cd ${folder}; mkdir -p swarm/raft; printf old >swarm/raft/log
      ${preparation}; SWARM_DATA=$PWD/swarm; copy_swarm_data $PWD/copy; printf forced >swarm/raft/log`;
    const { status } = sh(shellScript([{ script: ALONE, variables: {}, call }]));
    return { status, copy: `${folder}/copy` };
  }

  for (const linked of ["swarm", "swarm/raft"]) {
    it(`is a real copy if ${linked} is a link`, () => {
      const { status, copy } = copyAfter(`mv ${linked} disk; ln -s $PWD/disk ${linked}`);
      assert.deepEqual([status, readFileSync(`${copy}/raft/log`, "utf8")], [0, "old"]);
    });
  }

  for (const [why, programs] of [
    ["the disk is full", { cp: 'mkdir "$3"; exit 1' }],
    ["the data keeps changing", { diff: "exit 1" }],
  ] as const) {
    it(`fails, and is removed, if ${why}`, () => {
      const { status, copy } = copyAfter(":", programs);
      assert.deepEqual([status, existsSync(copy)], [1, false]);
    });
  }
});
