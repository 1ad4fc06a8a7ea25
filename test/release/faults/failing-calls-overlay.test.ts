import { assertSurvivesFailingCalls } from "../../support/hosts/failingCalls.ts";
import { freshPair } from "../../support/hosts/freshPair.ts";
import { unchanged } from "../../support/stacks/previews.ts";

describe("the scripts of the overlay lab on two healthy hosts", function () {
  this.timeout(3_600_000);
  const pair = freshPair("bookworm");

  it("restart and delete nothing if a program call of an update fails", async () => {
    pair.lab().settle({ labs: ["overlay"], hosts: pair.hosts().settings });
    const { stack } = pair.lab();
    await stack.up();
    // The other scripts of h2 are the same as those of h1.
    await assertSurvivesFailingCalls(stack, "update", [/^etcd-[a-z]+$/, /@h1$/, /demo-.*@h2$/]);
    await unchanged({ stack });
  });
});
