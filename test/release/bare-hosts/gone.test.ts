import { freshPair, itLeavesBare } from "../../support/hosts/freshPair.ts";
import { itOutlives } from "../../support/hosts/goneHost.ts";

describe("the overlay lab on two hosts of Debian 12", function () {
  this.timeout(1_200_000);
  const pair = freshPair("bookworm");
  const up = async () => {
    pair.settle(["overlay"]);
    await pair.lab().stack.up();
  };

  describe("with both", () => {
    before(up);
    itLeavesBare(pair);
  });

  describe("that loses the one that has not created the network", () => {
    before(up);
    itOutlives(pair, "h2");
  });
});
