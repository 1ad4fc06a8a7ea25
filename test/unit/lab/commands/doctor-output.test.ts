import assert from "node:assert/strict";
import { type Finding, problem, warning } from "../../../../components/internal/util/finding.ts";
import { findingsBeforeUp, withoutRepeats } from "../../../../lab/commands/terminal/findings.ts";

const ids = (findings: readonly Finding[]) => findings.map(({ id }) => id);

describe("the lab doctor report that npm start prints", () => {
  const warnings = ["public", "cluster-size", "stored-key"].map((id) => warning(id, id));
  const blocker = problem("ssh", "refused");

  it("omits warnings that pulumi up prints too, unless a problem prevents pulumi up", () => {
    assert.deepEqual(ids(findingsBeforeUp(warnings)), ["stored-key"]);
    assert.deepEqual(findingsBeforeUp([...warnings, blocker]), [...warnings, blocker]);
  });

  it("lists only problems and new warnings after pulumi up fails", () => {
    const later = [...warnings, blocker, warning("clock", "behind")];
    assert.deepEqual(ids(withoutRepeats(later, warnings)), ["ssh", "clock"]);
  });
});
