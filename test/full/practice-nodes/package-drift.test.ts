import { DRIFTS, itRepairs } from "../../support/environment/drift.ts";
import { packageFixture } from "../../support/package/driftFixture.ts";

describe("drift repair in a Pulumi program that uses only the npm package", function () {
  this.timeout(900_000);

  // The first drift covers local scripts, scripts over SSH and containers. The test causes the
  // drift twice, because a repair must not hide a later occurrence of the same drift.
  itRepairs(packageFixture(), DRIFTS.slice(0, 1), 2);
});
