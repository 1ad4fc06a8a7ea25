import { DRIFTS, itLeavesSilentHost, itRepairs } from "../../support/environment/drift.ts";
import { packageScene } from "../../support/package/driftScene.ts";

describe("more drift in a program that has only the package", function () {
  this.timeout(900_000);
  const scene = packageScene();

  itRepairs(scene, DRIFTS.slice(1));
  itLeavesSilentHost(scene);
});
