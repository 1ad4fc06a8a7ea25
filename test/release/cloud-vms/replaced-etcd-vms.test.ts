import { ETCD_VMS, vmProjectOfSuite } from "../../support/vms/project.ts";
import { replaceEtcdVm, replacementsOf, titleOf } from "../../support/vms/stories.ts";

describe("an etcd pair on VMs of the same program", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(ETCD_VMS, { hasCloudIds: true });
  before(() => project().runs("pulumi up --yes"));

  for (const replacement of replacementsOf(ETCD_VMS)) {
    it(`keeps all keys when ${titleOf(replacement)}`, () => replaceEtcdVm(project(), replacement));
  }

  it("leaves nothing when it is destroyed", () => project().leavesNothing());
});
