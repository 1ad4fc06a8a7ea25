import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { itRunsBesideOwnEngines } from "../../support/hosts/ownEngines.ts";

describe("the README's example on hosts with Docker 26 and 28, each running an unrelated container", function () {
  this.timeout(1_800_000);
  const hosts = bareHostsOfSuite("trixie", { cloud: "two-interfaces", hasMirror: true });

  itRunsBesideOwnEngines(hosts);
});
