import { sharedEnvironment } from "../../support/environment/singleHost.ts";
import { assertLessonOutput } from "../../support/lessons/shown.ts";

// Each lesson takes about a minute, so the gate runs only one. The full suite runs the other
// lessons.
describe("a lesson whose commands are run in order", function () {
  this.timeout(600_000);

  it("docs/course/bridge.md shows the output that its commands really print", async () =>
    assertLessonOutput("bridge", await sharedEnvironment()));
});
