import assert from "node:assert/strict";
import { join } from "node:path";
import { plainPulumi } from "../../support/environment/plainPulumi.ts";
import { sharedEnvironment } from "../../support/environment/swarm.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("a saved plan of an environment", function () {
  this.timeout(400_000);

  it("applies, and changes nothing", async () => {
    const lab = await sharedEnvironment();
    const objects = await lab.objects();
    const plan = join(scratchFolder(), "plan.json");
    await plainPulumi(lab, ["preview", "--save-plan", plan]);
    await plainPulumi(lab, ["up", "--yes", "--expect-no-changes", "--plan", plan]);
    assert.deepEqual(await lab.objects(), objects);
  });
});
