import assert from "node:assert/strict";
import { run } from "../../components/internal/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { RELEASES } from "../support/released/releases.ts";

/**
 * Matches the place in the source that creates a finding or a recovery step. Captures the finding's
 * level, if the place tells the level, and the id.
 */
const CREATION =
  /\b(?:(problem|warning|skipped|ok)\(|(?:level|wrong|fault|stepRepairedByUpdate)\(|id:|const id =)\s*["`]([a-z$][\w${}-]*)["`]/g;
/** Matches a problem that a script prints (etcd/scripts/health.sh), with the same captures. */
const SCRIPT_CREATION = /\becho "(problem) ([a-z-]+) /g;
/**
 * Ids that earlier releases only passed from checks to `lab recover`. No command printed these ids,
 * so they may be removed.
 */
const NEVER_PRINTED = ["no-image", "no-network", "no-service", "other-tasks", "task-on-its-way"];
/** Ids that the current source builds with a template string, in which * stands for a variable. */
const COMPOSED: Record<string, string> = {
  "container-foreign": "*-foreign",
  "overlay-*": "*-*",
  "overlay-subnet": "*-subnet",
};

/** The sources that create findings. */
const SOURCES = [
  "lab/*.ts",
  "lab/hosts/etcd/*.sh",
  "components/etcd/scripts/*.sh",
  "components/host/firewall/*.ts",
  "components/host/path/*.ts",
  "components/reachability/*.ts",
  "components/internal/ssh/*.ts",
  // The same folders, as the releases up to 1.5.0 name them.
  "components/etcd-cluster/*.sh",
  "components/firewall/*.ts",
  "components/host-path/*.ts",
  "components/ssh-session/*.ts",
];

const sourceAt = (...commit: string[]) =>
  run("git", ["grep", "-h", "", ...commit, "--", ...SOURCES], { cwd: PROJECT });

const creationsIn = (source: string) =>
  [...source.matchAll(CREATION), ...source.matchAll(SCRIPT_CREATION)].map(([, level, id = ""]) => ({
    level,
    id: id.replaceAll(/\$\{\w+\}/g, "*"),
  }));

/** Returns the ids that the released source creates, but the current source not at that level. */
function lostIds(released: string, current: string): string[] {
  const created = creationsIn(current);
  const printed = creationsIn(released).filter(({ id }) => !NEVER_PRINTED.includes(id));
  assert.ok(printed.length > 10);
  const lost = printed.filter(({ id, level }) => {
    const successors = created.filter((each) => [id, COMPOSED[id]].includes(each.id));
    return !successors.some((each) => !level || !each.level || each.level === level);
  });
  return lost.map(({ id }) => id);
}

describe("the ids of findings", () => {
  for (const { commit } of RELEASES) {
    it(`still include every id that release ${commit} printed`, async () => {
      assert.deepEqual(lostIds(await sourceAt(commit), await sourceAt()), []);
    });
  }

  it("count a renamed problem as lost, although a warning and a fact still have its name", async () => {
    const source = await sourceAt();
    const renamed = source.replace('problem("disk"', 'problem("space"');
    assert.deepEqual(lostIds(source, renamed), ["disk"]);
  });
});
