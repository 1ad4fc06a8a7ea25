import { sharedEnvironment } from "../../support/environment/overlay.ts";
import { shownAsPrinted } from "../../support/lessons/shown.ts";

describe("the pages that need the overlay, with every command in order", function () {
  this.timeout(900_000);
  for (const page of ["overlay", "README"] as const) {
    it(`docs/course/${page}.md shows what its commands print`, async () =>
      shownAsPrinted(page, await sharedEnvironment()));
  }
});
