import assert from "node:assert/strict";
import { type Environment, failures } from "../../support/environment/environment.ts";
import { describeMutations, healthyEnvironment } from "../../support/environment/mutatedLabs.ts";
import { mutationsOf } from "../../support/environment/mutations.ts";
import { sharedEnvironment } from "../../support/environment/singleHost.ts";

describe("lab verify on the single-host labs, with checks broken on purpose", function () {
  this.timeout(180_000);
  let lab: Environment;

  before(healthyEnvironment);
  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("passes all checks before anything is broken, and has a mutation for every check", async () => {
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    const broken = new Set(mutationsOf(() => lab).flatMap(({ fails }) => fails));
    assert.deepEqual(
      results.map(({ check }) => check.id).filter((id) => !broken.has(id)),
      [],
    );
  });

  describeMutations({ only: ({ isInGate }) => isInGate === true });
});
