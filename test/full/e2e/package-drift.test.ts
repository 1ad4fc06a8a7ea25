import { DRIFTS, itRepairs } from "../../support/environment/drift.ts";
import { packageScene } from "../../support/package/driftScene.ts";

describe("drift in a program that has only the package", function () {
  this.timeout(900_000);

  // The first has scripts here and over SSH, and containers. Twice, because a repair must not hide the same drift later.
  itRepairs(packageScene(), DRIFTS.slice(0, 1), 2);
});
