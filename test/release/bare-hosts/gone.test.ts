import { freshPair } from "../../support/hosts/freshPair.ts";
import { itOutlives } from "../../support/hosts/goneHost.ts";

describe("the overlay lab on two hosts, which loses the one that has not created the network", function () {
  this.timeout(1_200_000);
  const pair = freshPair("bookworm");
  before(async () => {
    pair.settle(["overlay"]);
    await pair.lab().stack.up();
  });

  itOutlives(pair, "h2");
});
