import { itRunsTheReadme } from "../../support/hosts/application.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";

describe("the README's example with the tutorial's overlay lab, on two bare Debian 12 hosts", function () {
  this.timeout(1_800_000);
  const hosts = bareHostsOfSuite("bookworm");

  itRunsTheReadme(hosts, { labs: ["overlay", "counter", "ports"] });
});
