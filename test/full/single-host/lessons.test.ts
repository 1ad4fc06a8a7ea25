import type { Environment } from "../../support/environment/environment.ts";
import { LABS, sharedEnvironment } from "../../support/environment/singleHost.ts";
import { LESSONS } from "../../support/lessons/course.ts";
import { assertLessonOutput } from "../../support/lessons/shown.ts";

describe("the single-host lessons, with all of their commands run in order", function () {
  this.timeout(600_000);
  let lab: Environment;
  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  for (const lesson of LESSONS.filter((each) => LABS.includes(each))) {
    it(`prints the output that docs/course/${lesson}.md shows for each command`, () =>
      assertLessonOutput(lesson, lab));
  }
});
