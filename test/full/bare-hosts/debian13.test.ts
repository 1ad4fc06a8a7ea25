import { itRunsTheReadme } from "../../support/hosts/application.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";

describe("the README's example on two Debian 13 hosts behind NAT that have only systemd, sshd and sudo", function () {
  this.timeout(1_800_000);
  const hosts = bareHostsOfSuite("trixie", { cloud: "nat", hasMirror: true });

  itRunsTheReadme(hosts);
});
