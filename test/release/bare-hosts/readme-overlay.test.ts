import { itRunsTheReadme } from "../../support/hosts/application.ts";
import { type BareHosts, makeBareHosts } from "../../support/hosts/bareHosts.ts";

describe("the README's example with the tutorial's overlay lab, on two bare Debian 12 hosts", function () {
  this.timeout(1_800_000);
  let hosts: BareHosts;
  before(async () => {
    hosts = await makeBareHosts("bookworm");
  });
  after(() => hosts?.remove());

  itRunsTheReadme(() => hosts, { labs: ["overlay", "counter", "ports"] });
});
