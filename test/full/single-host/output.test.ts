import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { type Environment, makeEnvironment } from "../../support/environment/environment.ts";
import { linesOf, plainPulumi } from "../../support/environment/plainPulumi.ts";
import { LABS, sharedEnvironment } from "../../support/environment/singleHost.ts";

describe("the output of the Pulumi CLI", function () {
  this.timeout(300_000);
  let lab: Environment;

  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("fits in 130 lines for a plain preview of a new environment with the default labs", async () => {
    const fresh = await makeEnvironment();
    const printed = await plainPulumi(fresh, ["preview"]).finally(fresh.forget);
    assert.ok(linesOf(printed).length <= 130, printed);
  });

  it("fits in 55 lines for a plain preview of a changed port, and shows the new port and URL", async () => {
    const port = Number(new URL((await lab.outputs()).urls.web ?? "").port) + 15;
    lab.settle({ labs: LABS, ports: { port } });
    const printed = await plainPulumi(lab, ["preview"]).finally(() => lab.settle({ labs: LABS }));
    assert.ok(linesOf(printed).length <= 55, printed);
    assert.match(printed, new RegExp(`-web .* 127.0.0.1:${port}->80/tcp`));
    assert.ok(printed.includes(`http://127.0.0.1:${port}/`), printed);
  });

  it("fits in 25 lines, including the URLs, for an `npx pulumi up` without changes, and keeps the stack outputs", async () => {
    const { name, env } = lab;
    const pulumi = (...args: string[]) =>
      run(`${PROJECT}/node_modules/.bin/pulumi`, [...args, "--stack", name], { cwd: PROJECT, env });
    const printed = await pulumi("up", "--yes");
    assert.ok(printed.split("\n").length <= 25, printed);
    const urls = Object.values<string>(
      JSON.parse(await pulumi("stack", "output", "urls", "--json")),
    );
    assert.ok(
      urls.length > 0 && urls.every((url) => printed.split("Diagnostics:").at(-1)?.includes(url)),
      printed,
    );
  });
});
