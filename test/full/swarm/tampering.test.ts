import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { verify } from "../../../lab/verify/checks/verify.ts";
import { eventually } from "../../support/assertions.ts";
import { noticesEachCutOff } from "../../support/environment/cutOff.ts";
import { repairedByUp } from "../../support/environment/drift.ts";
import { type Environment, explains, failures } from "../../support/environment/environment.ts";
import { plannedRecoverySteps, runRecoverAndAssert } from "../../support/environment/labCommand.ts";
import { assertKeepsRacingContainer } from "../../support/environment/latecomer.ts";
import { NODES, runOn } from "../../support/environment/onNode.ts";
import { sharedEnvironment } from "../../support/environment/swarm.ts";
import { losingImageOf } from "../../support/swarm/lostImage.ts";

describe("the swarm lab after manual changes", function () {
  this.timeout(400_000);
  let lab: Environment;
  const hits = async () =>
    Number(
      /seen (\d+) times/.exec(await runOn(lab, 1, "curl", "-s", "http://127.0.0.1:5000/"))?.[1],
    );

  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("fails two checks when `outsider` joins the overlay and a second test12 exists, and does not remove that test12", async () => {
    await runOn(lab, 1, "docker", "network", "connect", "demo", "outsider");
    await runOn(
      lab,
      2,
      "sh",
      "-c",
      "docker run --detach --name test12 $(docker inspect --format '{{.Image}}' test13)",
    );
    const failed = failures(await lab.verify());
    await runOn(lab, 1, "docker", "network", "disconnect", "demo", "outsider");
    await runOn(lab, 2, "docker", "rm", "--force", "test12");
    assert.deepEqual(failed, ["9.8-outsider", "11.3-namesake"]);
  });

  it("fails a check whenever any one container's incoming packets are dropped", () =>
    noticesEachCutOff(lab));

  it("keeps a container that someone creates under the name that a check is about to use", () =>
    assertKeepsRacingContainer(lab, "namesake"));

  it("explains a manually scaled service and a manually drained node, and repairs both in one update", async () => {
    await runOn(lab, 1, "docker", "service", "scale", "--detach", "web=1");
    await runOn(lab, 1, "docker", "node", "update", "--availability", "drain", NODES[1]);
    const { checks, hosts } = await lab.outputs();
    const own = checks.filter(({ kind }) => kind === "swarmNodes" || kind === "swarmService");
    assert.deepEqual(failures(await verify({ checks: own, hosts })), ["11.1-nodes", "11.4-web"]);
    await explains(lab, "11.1-nodes", "swarm-availability docker-node2 drain");
    await explains(lab, "11.4-web", "service-scale web");
    assert.deepEqual((await plannedRecoverySteps(lab)).slice(0, 2), ["swarm-nodes", "swarm-parts"]);
    await repairedByUp(lab, ["swarm-roles", "web"]);
  });

  it("recreates a manually removed network and services in one update, and keeps the hit count", async () => {
    const before = await hits();
    await runOn(lab, 2, "docker", "rm", "--force", "test13");
    await runOn(lab, 1, "sh", "-c", "docker rm --force test12; docker service rm web redis");
    // Retry until the network is gone, because an engine keeps the network for a while after the
    // swarm managers have removed it.
    const gone = "docker network rm demo; ! docker network inspect demo";
    await runOn(
      lab,
      1,
      "sh",
      "-c",
      `for i in $(seq 80); do if ${gone}; then exit; fi; sleep 0.5; done 2>&1; exit 1`,
    );
    await explains(lab, "11.4-web", "service-missing web");
    await repairedByUp(lab, ["demo", "redis", "web"], { refresh: true });
    assert.ok((await hits()) > before);
  });

  it("recovers a worker that has lost a service's image and has then left the swarm", async () => {
    await runOn(lab, 2, "sh", "-c", losingImageOf("web"));
    await eventually(
      async () => assert.ok((await plannedRecoverySteps(lab)).includes("image-missing")),
      120_000,
    );
    await runOn(lab, 2, "docker", "swarm", "leave");
    await runRecoverAndAssert(lab, "node-left");
  });

  it("recovers a worker with the same swarm node id after its practice node container is removed", async () => {
    const id = () => runOn(lab, 1, "docker", "node", "inspect", "--format", "{{.ID}}", NODES[1]);
    const before = await id();
    await run("docker", ["rm", "--force", `dockernet-${lab.name}-${NODES[1]}`]);
    await runRecoverAndAssert(lab);
    assert.equal(await id(), before);
  });
});
