import assert from "node:assert/strict";
import { findingsBeforeUp, withoutRepeats } from "../../../../lab/commands/terminal/findings.ts";
import { type Finding, problem, warning } from "../../../../lab/hosts/finding.ts";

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
});
