import assert from "node:assert/strict";
import { allowForPendingPing } from "../../lab/doctor/installation.ts";
import { findingsBeforeUp, withoutRepeats } from "../../lab/doctor/report.ts";
import { readFacts } from "../../lab/observe/facts.ts";
import { type Finding, problem, skipped, warning } from "../../lab/observe/finding.ts";

const ids = (findings: readonly Finding[]) => findings.map(({ id }) => id);

describe("the doctor's report in npm start", () => {
  const warnings = ["public", "cluster-size", "stored-key"].map((id) => warning(id, id));
  const blocker = problem("ssh", "refused");

  it("leaves the program's warnings to the program, unless a problem prevents the up", () => {
    assert.deepEqual(ids(findingsBeforeUp(warnings)), ["stored-key"]);
    assert.deepEqual(findingsBeforeUp([...warnings, blocker]), [...warnings, blocker]);
  });

  it("has only problems and new warnings after a failed up", () => {
    const later = [...warnings, blocker, warning("clock", "behind")];
    assert.deepEqual(ids(withoutRepeats(later, warnings)), ["ssh", "clock"]);
  });

  it("has a note about the path MTU only for a host that does not get ping", () => {
    const looked = [
      { host: { name: "bare" }, facts: readFacts("installation.program ping") },
      { host: { name: "used" }, facts: readFacts("installation none") },
    ];
    const notes = ["bare", "used"].map((on) => ({ ...skipped("mtu", "unknown"), on }));
    const levels = allowForPendingPing(notes, looked).map(({ level }) => level);
    assert.deepEqual(levels, ["ok", "skipped"]);
  });
});
