import { DRIFTS, itRepairs } from "../../support/environment/drift.ts";
import { sharedScene } from "../../support/environment/driftScene.ts";

describe("drift in an environment, a few kinds", function () {
  this.timeout(600_000);
  itRepairs(sharedScene(), DRIFTS.slice(0, 1));
});
