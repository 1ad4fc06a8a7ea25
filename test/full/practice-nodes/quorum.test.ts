import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import { type Environment, makeEnvironment } from "../../support/environment/environment.ts";
import { assertSameEtcdData } from "../../support/environment/onNode.ts";
import { assertLessonOutput } from "../../support/lessons/shown.ts";
import { unchanged } from "../../support/stacks/previews.ts";

describe("the etcd quorum lesson, with all of its commands run in order", function () {
  this.timeout(1_200_000);
  let lab: Environment;
  before(async () => {
    lab = await makeEnvironment();
    // A command of the lesson edits a number in the settings file, so the file must have the
    // lesson's exact text.
    const page = readFileSync(join(PROJECT, "docs/course/quorum.md"), "utf8");
    const [, settings] =
      /^```yaml\n# stacks\/Pulumi\.mine\.yaml\n([\s\S]*?)^```$/m.exec(page) ?? [];
    assert.ok(settings);
    writeFileSync(join(PROJECT, "stacks", `Pulumi.${lab.name}.yaml`), settings);
    await lab.stack.up();
  });
  after(() => lab.remove());

  it("prints the output that docs/course/quorum.md shows for each command", () =>
    assertLessonOutput("quorum", lab, ["docker-node3"]));

  it("has the same data on all three members after the lesson", () =>
    assertSameEtcdData(lab, [1, 2, 3]));

  it("previews no changes after the lesson", () => unchanged(lab));
});
