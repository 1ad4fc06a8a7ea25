import assert from "node:assert/strict";
import { run } from "../../components/internal/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { NEWEST } from "../support/released/releases.ts";

/**
 * Matches the place in the source that creates a finding or a recovery step. Captures the finding's
 * level, if the place tells the level, and the id.
 */
const CREATION =
  /\b(?:(problem|warning|skipped|ok)\(|(?:level|wrong|fault|stepRepairedByUpdate)\(|id:|const id =)\s*["`]([a-z$][\w${}-]*)["`]/g;
/** Matches a problem that a script prints (etcd/scripts/health.sh), with the same captures. */
const SCRIPT_CREATION = /\becho "(problem) ([a-z-]+) /g;

/** The sources that create findings. */
const SOURCES = [
  "lab/*.ts",
  "lab/hosts/etcd/*.sh",
  "components/etcd/scripts/*.sh",
  "components/host/firewall/*.ts",
  "components/host/path/*.ts",
  "components/reachability/*.ts",
  "components/internal/ssh/*.ts",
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
  const printed = creationsIn(released);
  assert.ok(printed.length > 10);
  const lost = printed.filter(({ id, level }) => {
    const successors = created.filter((each) => each.id === id);
    return !successors.some((each) => !level || !each.level || each.level === level);
  });
  return lost.map(({ id }) => id);
}

describe("the ids of findings", () => {
  it("still include every id that the newest release printed", async () => {
    assert.deepEqual(lostIds(await sourceAt(NEWEST.commit), await sourceAt()), []);
  });

  it("count a renamed problem as lost, although a warning and a fact still have its name", async () => {
    const source = await sourceAt();
    const renamed = source.replace('problem("disk"', 'problem("space"');
    assert.deepEqual(lostIds(source, renamed), ["disk"]);
  });
});
