import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { eventually } from "../../support/assertions.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import { vmProjectOfSuite } from "../../support/vms/project.ts";

/** Engines gossip to a dead peer for 30 s after they have noticed its death. */
const DEAD_MS = 60_000;

describe("a swarm with one manager, and a Compose project on two workers", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(["s1", "s2", "s3"]);
  const onWorkers = (script: string) =>
    Promise.all(["s2", "s3"].map((worker) => project().on(worker, script)));
  before(async () => {
    project().edit({ shop: { placement: { db1: "s3", db2: "s2" } } });
    await project().runs(QUICK_UP);
    await project().on("s2", "docker exec shop-db2-1 redis-cli set rows 1");
    await onWorkers(`docker run --detach --name bystander --entrypoint sleep \\
      $(docker ps --format {{.Image}} --filter name=shop-db) infinity`);
  });

  async function assertOneUpRepairs(): Promise<void> {
    await project().runs("pulumi up --yes");
    assert.equal(await project().on("s3", "docker exec shop-db1-1 redis-cli -h db2 get rows"), "1");
    await onWorkers("docker exec bystander true");
    await project().isUnchanged();
  }

  it("brings the project back with one `up` that replaces the dead manager", async () => {
    await project().cutPower("s1");
    await setTimeout(DEAD_MS);
    project().replace("s1", true);
    await assertOneUpRepairs();
  });

  it("brings the project back with one `up` after a worker has left and kept port 7946", async () => {
    await onWorkers("docker swarm leave --force");
    // An engine before Docker 28.3 often keeps the port if its only peer leaves at the same moment.
    await eventually(
      async () => {
        await project().on("s2", "docker swarm init --advertise-addr eth0");
        const joining = await project().on(
          "s2",
          "docker swarm join-token worker | grep -e --token",
        );
        await project().on("s3", joining);
        await onWorkers("docker swarm leave --force");
        assert.match((await onWorkers("ss -Hltn")).join(), /:7946 /);
      },
      180_000,
      500,
    );
    await assertOneUpRepairs();
  });
});
