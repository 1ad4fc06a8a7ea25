import { DRIFTS, itRepairs } from "../../support/environment/drift.ts";
import { sharedFixture } from "../../support/environment/driftFixture.ts";

describe("drift in an overlay environment (the gate's subset)", function () {
  this.timeout(600_000);
  itRepairs(sharedFixture(), DRIFTS.slice(0, 1));
});
