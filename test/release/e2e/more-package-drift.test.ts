import { DRIFTS, itLeavesSilentHost, itRepairs } from "../../support/environment/drift.ts";
import { packageFixture } from "../../support/package/driftFixture.ts";

describe("more drift in a program that has only the package", function () {
  this.timeout(900_000);
  const fixture = packageFixture();

  itRepairs(fixture, DRIFTS.slice(1));
  itLeavesSilentHost(fixture);
});
