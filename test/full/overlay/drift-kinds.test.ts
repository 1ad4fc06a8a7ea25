import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import {
  DRIFTS,
  itLeavesSilentHost,
  itRepairs,
  repairedByUp,
} from "../../support/environment/drift.ts";
import { sharedFixture } from "../../support/environment/driftFixture.ts";
import { on } from "../../support/environment/onNode.ts";
import { unchanged } from "../../support/stacks/previews.ts";

describe("drift in an environment", function () {
  this.timeout(900_000);
  const fixture = sharedFixture();

  itRepairs(fixture, DRIFTS.slice(1));
  itLeavesSilentHost(fixture);

  it("refuses to start a new etcd cluster when a member has lost its data and the other member is stopped", async () => {
    const lab = fixture();
    const data = "/var/lib/dockernet-etcd-docker-node2/data";
    await on(lab, 1, "systemctl stop dockernet-etcd-docker-node1");
    await on(lab, 2, `systemctl stop dockernet-etcd-docker-node2; mv ${data} ${data}.away`);
    try {
      await assert.rejects(lab.stack.up(), /docker-node2: it has no data/);
      await on(lab, 2, `test ! -e ${data}/member`);
    } finally {
      await on(lab, 2, `rm -rf ${data}; mv ${data}.away ${data}`);
    }
    await repairedByUp(lab, ["etcd-docker-node2"]);
  });

  it("is not detected when the `probes` setting is false", async () => {
    const lab = fixture();
    await run("ip", ["netns", "delete", `${lab.prefix}test1`]);
    await lab.stack.setConfig("dockernet:probes", { value: "false" });
    await unchanged(lab).finally(() => lab.stack.removeConfig("dockernet:probes"));
    await repairedByUp(lab, ["test1"]);
  });
});
