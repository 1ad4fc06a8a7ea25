import assert from "node:assert/strict";
import { run } from "../../../components/lib/util/run.ts";
import { verify } from "../../../lab/verify/checks/verify.ts";
import { eventually } from "../../support/assertions.ts";
import { noticesEachCutOff } from "../../support/environment/cutOff.ts";
import { repairedByUp } from "../../support/environment/drift.ts";
import { type Environment, explains, failures } from "../../support/environment/environment.ts";
import { planned, recovered } from "../../support/environment/labCommand.ts";
import { keepsLatecomer } from "../../support/environment/latecomer.ts";
import { NODES, runOn } from "../../support/environment/onNode.ts";
import { sharedEnvironment } from "../../support/environment/swarm.ts";
import { losingImageOf } from "../../support/swarm/lostImage.ts";

describe("the swarm lab, changed by hand", function () {
  this.timeout(400_000);
  let lab: Environment;
  const hits = async () =>
    Number(
      /seen (\d+) times/.exec(await runOn(lab, 1, "curl", "-s", "http://127.0.0.1:5000/"))?.[1],
    );

  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  it("detects an outsider on the network, and a second test12, which it does not remove", async () => {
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

  it("has a check that fails for each container that is cut off", () => noticesEachCutOff(lab));

  it("keeps a container that gets the name which a check is about to try", () =>
    keepsLatecomer(lab, "namesake"));

  it("explains a service that was scaled and a node that was drained by hand, and one up repairs both", async () => {
    await runOn(lab, 1, "docker", "service", "scale", "--detach", "web=1");
    await runOn(lab, 1, "docker", "node", "update", "--availability", "drain", NODES[1]);
    const { checks, hosts } = await lab.outputs();
    const own = checks.filter(({ kind }) => kind === "swarmNodes" || kind === "swarmService");
    assert.deepEqual(failures(await verify({ checks: own, hosts })), ["11.1-nodes", "11.4-web"]);
    await explains(lab, "11.1-nodes", "swarm-availability docker-node2 drain");
    await explains(lab, "11.4-web", "service-scale web");
    assert.deepEqual((await planned(lab)).slice(0, 2), ["swarm-nodes", "swarm-parts"]);
    await repairedByUp(lab, ["swarm-roles", "web"]);
  });

  it("one up repairs the network and the services, all removed by hand, and keeps the hits", async () => {
    const before = await hits();
    await runOn(lab, 2, "docker", "rm", "--force", "test13");
    await runOn(lab, 1, "sh", "-c", "docker rm --force test12; docker service rm web redis");
    // An engine has it for a while after the managers have not.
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

  it("recovers a worker that has lost a service's image, and one that has left", async () => {
    await runOn(lab, 2, "sh", "-c", losingImageOf("web"));
    await eventually(
      async () => assert.ok((await planned(lab)).includes("image-missing")),
      120_000,
    );
    await runOn(lab, 2, "docker", "swarm", "leave");
    await recovered(lab, "node-left");
  });

  it("recovers a worker whose container was removed: it is the same node, with its tasks", async () => {
    const id = () => runOn(lab, 1, "docker", "node", "inspect", "--format", "{{.ID}}", NODES[1]);
    const before = await id();
    await run("docker", ["rm", "--force", `dockernet-${lab.name}-${NODES[1]}`]);
    await recovered(lab);
    assert.equal(await id(), before);
  });
});
