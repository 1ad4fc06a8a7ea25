import { DRIFTS, itRepairs } from "../../support/environment/drift.ts";
import { sharedFixture } from "../../support/environment/driftFixture.ts";

describe("drift in an environment, a few kinds", function () {
  this.timeout(600_000);
  itRepairs(sharedFixture(), DRIFTS.slice(0, 1));
});
