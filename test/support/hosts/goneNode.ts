import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { runRecoverAndAssert } from "../environment/labCommand.ts";
import { unchanged } from "../stacks/previews.ts";
import type { FreshPair } from "./freshPair.ts";

/**
 * Defines tests of the `swarm` lab in which the two hosts are lost and rebuilt one after the other.
 */
export function itOutlivesNodes(pair: FreshPair): void {
  const { hosts, lab } = pair;
  const settle = (managers: number, gone?: string) =>
    lab().settle({
      labs: ["swarm"],
      swarm: { managers, engine: { version: "20.10.24", ...pair.engine() } },
      hosts: hosts().settings.map((host) => ({ ...host, gone: host.name === gone })),
    });
  /** Deploys the environment as `npm start` does, and fails if any check fails. */
  const start = () =>
    run(process.execPath, ["lab/start.ts", lab().name, "--yes"], {
      cwd: PROJECT,
      env: lab().env,
    }).catch(({ stdout, stderr }) => assert.fail(stdout + stderr));
  const nodes = (on: string) => hosts().on(on, "docker node ls --format '{{.Hostname}}'");
  const swarmId = (on: string) => hosts().on(on, "docker info --format '{{.Swarm.Cluster.ID}}'");
  const redis = (on: string, words: string) =>
    hosts().on(on, `docker exec "$(docker ps --quiet --filter name=redis)" redis-cli ${words}`);

  it("removes a lost worker from the swarm, and keeps redis's data", async () => {
    settle(1);
    await start();
    await redis("h1", "set kept yes");
    await hosts().cutPower("h2");
    settle(1, "h2");
    await start();
    assert.deepEqual([await nodes("h1"), await redis("h1", "get kept")], ["h1", "yes"]);
    await unchanged(lab());
  });

  it("keeps the same swarm through lab recover when the first of two managers is lost", async () => {
    await hosts().rebuild("h2");
    settle(2);
    await start();
    const id = await swarmId("h1");
    await hosts().cutPower("h1");
    settle(2, "h1");
    await assert.rejects(start(), /--force-new-cluster/);
    await runRecoverAndAssert(lab());
    assert.deepEqual([await nodes("h2"), await swarmId("h2")], ["h2", id]);
    await unchanged(lab());
  });

  it("leaves redis and its data on the second host when the first host is rebuilt", async () => {
    assert.equal(
      await hosts().on(
        "h2",
        `docker volume ls --quiet --filter label=dockernet.stack=${lab().name}`,
      ),
      lab().named("swarm-hits"),
    );
    await redis("h2", "set kept yes");
    await hosts().rebuild("h1");
    settle(1);
    await start();
    assert.equal(await redis("h2", "get kept"), "yes");
  });

  it("creates a new swarm only in lab recover when the only manager is lost", async () => {
    await hosts().cutPower("h2");
    settle(1, "h2");
    await assert.rejects(start(), /docker swarm leave/);
    await runRecoverAndAssert(lab());
    assert.equal(await nodes("h1"), "h1");
    await unchanged(lab());
  });

  it("can be destroyed without the lost host, which leaves the other host bare", async () => {
    await lab().stack.destroy();
    await pair.isBare("h1");
  });
}
