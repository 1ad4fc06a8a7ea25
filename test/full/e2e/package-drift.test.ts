import { DRIFTS, itRepairs } from "../../support/environment/drift.ts";
import { packageFixture } from "../../support/package/driftFixture.ts";

describe("drift in a program that has only the package", function () {
  this.timeout(900_000);

  // The first has scripts here and over SSH, and containers. Twice, because a repair must not hide
  // the same drift later.
  itRepairs(packageFixture(), DRIFTS.slice(0, 1), 2);
});
