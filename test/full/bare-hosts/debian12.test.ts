import assert from "node:assert/strict";
import { itRunsTheReadme } from "../../support/hosts/application.ts";
import { freshPair } from "../../support/hosts/freshPair.ts";
import { itOutlives } from "../../support/hosts/goneHost.ts";

describe("two hosts of Debian 12 with only systemd, sshd and sudo", function () {
  this.timeout(1_200_000);
  const pair = freshPair("bookworm");

  describe("the README's example with the tutorial's overlay", () =>
    itRunsTheReadme(pair.hosts, { labs: ["overlay", "counter", "ports"] }));

  describe("a host that is lost", () => {
    const settings = { labs: ["overlay", "ports"], ports: { host: "h1" } };

    it("first has the overlay, and a lab with a port on its loopback", async () => {
      pair.lab().settle({ ...settings, hosts: pair.hosts().settings });
      await pair.comesUp(26);
      assert.deepEqual((await pair.lab().outputs()).urls, {});
    });

    // It has created the network.
    itOutlives(pair, "h1", { ...settings, ports: { host: "h2" } });
  });
});
