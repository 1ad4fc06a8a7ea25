import { sharedEnvironment } from "../../support/environment/singleHost.ts";
import { shownAsPrinted } from "../../support/lessons/shown.ts";

// Each lesson takes about a minute, so the others run in the full suite.
describe("a lesson, with every command in order", function () {
  this.timeout(600_000);

  it("docs/course/bridge.md shows what its commands print", async () =>
    shownAsPrinted("bridge", await sharedEnvironment()));
});
