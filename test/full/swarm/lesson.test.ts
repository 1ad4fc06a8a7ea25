import { sharedEnvironment } from "../../support/environment/swarm.ts";
import { assertLessonOutput } from "../../support/lessons/shown.ts";

describe("the Swarm lesson, with all of its commands run in order", function () {
  this.timeout(900_000);
  it("prints the output that docs/course/swarm.md shows for each command", async () =>
    assertLessonOutput("swarm", await sharedEnvironment()));
});
