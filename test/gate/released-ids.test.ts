import assert from "node:assert/strict";
import { run } from "../../components/lib/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { RELEASES } from "../support/released/releases.ts";

/** The id of a finding or a step, where one is made. */
const ID = /(?:\b(?:problem|warning|skipped|ok|wrong|fault)\(\s*|\bid: )"([a-z][a-z0-9-]*)"/g;
/** Checks passed these to recover, and no command printed them. */
const NEVER_PRINTED = ["no-image", "no-network", "no-service", "other-tasks", "task-on-its-way"];
/** Ids that the source puts together, by their ends. */
const COMPOSED: Record<string, string> = {
  "container-foreign": "}-foreign`",
  "overlay-subnet": "}-subnet`",
};

const sourceAt = (...commit: string[]) =>
  run("git", ["grep", "-h", "", ...commit, "--", "lab/*.ts"], { cwd: PROJECT });

describe("the ids of findings", () => {
  for (const { commit } of RELEASES) {
    it(`include those of ${commit}`, async () => {
      const [released, current] = await Promise.all([sourceAt(commit), sourceAt()]);
      const ids = [...released.matchAll(ID)]
        .map(([, id = ""]) => id)
        .filter((id) => !NEVER_PRINTED.includes(id));
      assert.ok(ids.length > 10);
      assert.deepEqual(
        ids.filter((id) => !current.includes(COMPOSED[id] ?? `"${id}"`)),
        [],
      );
    }).timeout(60_000);
  }
});
