import { itRunsTheReadme } from "../../support/hosts/application.ts";
import { type BareHosts, makeBareHosts } from "../../support/hosts/bareHosts.ts";
import { itRunsBesideOwnEngines } from "../../support/hosts/ownEngines.ts";

describe("the README's example on two Debian 13 hosts", function () {
  this.timeout(1_800_000);
  let hosts: BareHosts;
  before(async () => {
    hosts = await makeBareHosts("trixie");
  });
  after(() => hosts?.remove());

  describe("when the hosts have only systemd, sshd and sudo", () => itRunsTheReadme(() => hosts));

  describe("when the hosts already have Docker 26 and 28, each running an unrelated container", () =>
    itRunsBesideOwnEngines(() => hosts));
});
