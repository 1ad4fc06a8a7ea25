import assert from "node:assert/strict";
import { run } from "../../components/lib/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { RELEASES } from "../support/released/releases.ts";

/** Matches the id of a finding or recovery step at the place in the source that creates it. */
const ID = /(?:\b(?:problem|warning|skipped|ok|wrong|fault)\(\s*|\bid: )"([a-z][a-z0-9-]*)"/g;
/**
 * Ids that earlier releases only passed from checks to `lab recover`. No command printed these ids,
 * so they may be removed.
 */
const NEVER_PRINTED = ["no-image", "no-network", "no-service", "other-tasks", "task-on-its-way"];
/**
 * Ids that the current source builds with a template string, mapped to the end of that template
 * string.
 */
const COMPOSED: Record<string, string> = {
  "container-foreign": "}-foreign`",
  "overlay-subnet": "}-subnet`",
};

const sourceAt = (...commit: string[]) =>
  run("git", ["grep", "-h", "", ...commit, "--", "lab/*.ts"], { cwd: PROJECT });

describe("the ids of findings", () => {
  for (const { commit } of RELEASES) {
    it(`still include every id that release ${commit} printed`, async () => {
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
