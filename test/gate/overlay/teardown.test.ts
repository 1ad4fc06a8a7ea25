import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import { undoesDrill } from "../../support/environment/drills.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { sharedEnvironment } from "../../support/environment/overlay.ts";

// Files run in the order of their names. This one destroys the environment, and must stay the last.
describe("an environment with a running drill", function () {
  this.timeout(600_000);
  let lab: Environment;
  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("has it undone by destroy, which leaves no object and no key", async () => {
    await undoesDrill(lab, "pulumi destroy --yes --skip-preview -s");
    assert.deepEqual(await lab.objects(), []);
    assert.equal(existsSync(join(PROJECT, ".dockernet", "keys", lab.name)), false);
  });
});
