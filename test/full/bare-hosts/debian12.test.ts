import assert from "node:assert/strict";
import { freshPair } from "../../support/hosts/freshPair.ts";
import { itOutlives } from "../../support/hosts/goneHost.ts";

describe("two Debian 12 hosts that have only systemd, sshd and sudo", function () {
  this.timeout(1_200_000);
  const pair = freshPair("bookworm");
  const settings = { labs: ["overlay", "ports"], ports: { host: "h1" } };

  it("deploys the overlay and ports labs, and outputs no URL for a port on a host's loopback address", async () => {
    pair.lab().settle({ ...settings, hosts: pair.hosts().settings });
    await pair.comesUp(26);
    assert.deepEqual((await pair.lab().outputs()).urls, {});
  });

  // The test loses h1 because h1 is the host that created the overlay network.
  itOutlives(pair, "h1", { ...settings, ports: { host: "h2" } });
});
