import { sharedEnvironment } from "../../support/environment/swarm.ts";
import { shownAsPrinted } from "../../support/lessons/shown.ts";

describe("the lesson on Swarm, with every command in order", function () {
  this.timeout(900_000);
  it("docs/course/swarm.md shows what its commands print", async () =>
    shownAsPrinted("swarm", await sharedEnvironment()));
});
