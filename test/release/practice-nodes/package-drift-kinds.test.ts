import { DRIFTS, itLeavesSilentHost, itRepairs } from "../../support/environment/drift.ts";
import { packageFixture } from "../../support/package/driftFixture.ts";

describe("further kinds of drift in a user's program that uses only the npm package", function () {
  this.timeout(900_000);
  const fixture = packageFixture();

  itRepairs(fixture, DRIFTS.slice(1));
  itLeavesSilentHost(fixture);
});
