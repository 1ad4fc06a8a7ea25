import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import { sharedEnvironment } from "../../support/environment/allLabs.ts";
import { undoesDrill } from "../../support/environment/drills.ts";
import type { Environment } from "../../support/environment/environment.ts";

// Test files run in alphabetical order. This file destroys the shared environment, so its name must
// sort last.
describe("an environment with a running drill", function () {
  this.timeout(600_000);
  let lab: Environment;
  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("pulumi destroy undoes the drill, and leaves no Docker object or SSH key", async () => {
    await undoesDrill(lab, "pulumi destroy --yes --skip-preview -s");
    assert.deepEqual(await lab.objects(), []);
    assert.equal(existsSync(join(PROJECT, ".dockernet", "keys", lab.name)), false);
  });
});
