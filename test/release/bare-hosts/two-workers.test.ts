import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { writeFiles } from "../../support/compose/projects.ts";
import { QUICK_UP } from "../../support/hosts/runningShop.ts";
import { vmProjectOfSuite } from "../../support/vms/project.ts";

/** Engines gossip to a dead peer for 30 s after they have noticed its death. */
const DEAD_MS = 60_000;

describe("a swarm with one manager, and a Compose project on two workers", function () {
  this.timeout(900_000);
  this.bail(true);
  const project = vmProjectOfSuite(["s1", "s2", "s3"]);
  before(async () => {
    const program = readFileSync(join(project().folder, "index.ts"), "utf8")
      .replace('["s1", "s2"]', '["s1", "s2", "s3"]')
      .replace('{ db1: "s1", db2: "s2" }', '{ db1: "s3", db2: "s2" }');
    writeFiles(project().folder, { "index.ts": program });
    await project().runs(QUICK_UP);
  });

  // If both workers leave the dead manager's swarm at the same moment, an engine before Docker 28.3
  // usually keeps its gossip port.
  it("brings the project back with one `up` that replaces the dead manager", async () => {
    await project().on("s2", "docker exec shop-db2-1 redis-cli set rows 1");
    const startBystander = `docker run --detach --name bystander --entrypoint sleep \\
      $(docker ps --format {{.Image}} --filter name=shop-db) infinity`;
    for (const worker of ["s2", "s3"]) await project().on(worker, startBystander);
    await project().cutPower("s1");
    await setTimeout(DEAD_MS);

    project().replace("s1", true);
    await project().runs("pulumi up --yes");

    assert.equal(await project().on("s3", "docker exec shop-db1-1 redis-cli -h db2 get rows"), "1");
    for (const worker of ["s2", "s3"]) await project().on(worker, "docker exec bystander true");
    await project().isUnchanged();
  });
});
