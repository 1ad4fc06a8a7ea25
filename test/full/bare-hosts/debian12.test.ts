import { freshPair, itComesUp } from "../../support/hosts/freshPair.ts";
import { itOutlives } from "../../support/hosts/goneHost.ts";

describe("the overlay lab on two hosts of Debian 12 with only systemd, sshd and sudo", function () {
  this.timeout(1_200_000);
  const pair = freshPair("bookworm");

  itComesUp(pair, ["overlay"], 21);
  // It has created the network.
  itOutlives(pair, "h1");
});
