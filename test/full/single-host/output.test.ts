import assert from "node:assert/strict";
import { type Environment, makeEnvironment } from "../../support/environment/environment.ts";
import { linesOf, plainPulumi } from "../../support/environment/plainPulumi.ts";
import { LABS, sharedEnvironment } from "../../support/environment/singleHost.ts";

describe("the output of a preview with the plain Pulumi CLI", function () {
  this.timeout(300_000);
  let lab: Environment;

  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("fits in 130 lines for a new environment with the default labs", async () => {
    const fresh = await makeEnvironment();
    const printed = await plainPulumi(fresh, ["preview"]).finally(fresh.forget);
    assert.ok(linesOf(printed).length <= 130, printed);
  });

  it("fits in 40 lines for a change of port, and shows the new URL", async () => {
    const port = Number(new URL((await lab.outputs()).urls.web ?? "").port) + 15;
    lab.settle({ labs: LABS, ports: { port } });
    const printed = await plainPulumi(lab, ["preview"]).finally(() => lab.settle({ labs: LABS }));
    assert.ok(linesOf(printed).length <= 40, printed);
    assert.ok(printed.includes(`http://127.0.0.1:${port}/`), printed);
  });
});
