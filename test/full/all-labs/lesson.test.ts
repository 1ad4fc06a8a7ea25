import { sharedEnvironment } from "../../support/environment/allLabs.ts";
import { assertLessonOutput } from "../../support/lessons/shown.ts";

describe("the course pages that need the overlay lab, with all of their commands run in order", function () {
  this.timeout(900_000);
  for (const page of ["overlay", "README"] as const) {
    it(`prints the output that docs/course/${page}.md shows for each command`, async () =>
      assertLessonOutput(page, await sharedEnvironment()));
  }
});
