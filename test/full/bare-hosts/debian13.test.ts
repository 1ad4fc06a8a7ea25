import { itRunsTheReadme } from "../../support/hosts/application.ts";
import { type BareHosts, makeBareHosts } from "../../support/hosts/bareHosts.ts";
import { itRunsBesideOwnEngines } from "../../support/hosts/ownEngines.ts";

describe("the README's example on two hosts of Debian 13", function () {
  this.timeout(1_800_000);
  let hosts: BareHosts;
  before(async () => {
    hosts = await makeBareHosts("trixie");
  });
  after(() => hosts?.remove());

  describe("with only systemd, sshd and sudo", () => itRunsTheReadme(() => hosts));

  describe("with Docker 26 and 28, which run somebody's container", () =>
    itRunsBesideOwnEngines(() => hosts));
});
