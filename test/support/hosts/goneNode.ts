import assert from "node:assert/strict";
import { run } from "../../../components/lib/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { recovered } from "../environment/labCommand.ts";
import { unchanged } from "../stacks/previews.ts";
import type { FreshPair } from "./freshPair.ts";

/** Tests of the lab `swarm`, whose hosts are lost and rebuilt in turn. */
export function itOutlivesNodes(pair: FreshPair): void {
  const { hosts, lab } = pair;
  const settle = (managers: number, gone?: string) =>
    lab().settle({
      labs: ["swarm"],
      swarm: { managers, engine: { version: "20.10.24", ...pair.engine() } },
      hosts: hosts().settings.map((host) => ({ ...host, gone: host.name === gone })),
    });
  /** It fails if a check does. */
  const start = () =>
    run(process.execPath, ["lab/start.ts", lab().name], { cwd: PROJECT, env: lab().env }).catch(
      ({ stdout, stderr }) => assert.fail(stdout + stderr),
    );
  const nodes = (on: string) => hosts().on(on, "docker node ls --format '{{.Hostname}}'");
  const swarmId = (on: string) => hosts().on(on, "docker info --format '{{.Swarm.Cluster.ID}}'");
  const redis = (on: string, words: string) =>
    hosts().on(on, `docker exec "$(docker ps --quiet --filter name=redis)" redis-cli ${words}`);

  it("removes a worker that is gone, and keeps redis's data", async () => {
    settle(1);
    await start();
    await redis("h1", "set kept yes");
    await hosts().cutPower("h2");
    settle(1, "h2");
    await start();
    assert.deepEqual([await nodes("h1"), await redis("h1", "get kept")], ["h1", "yes"]);
    await unchanged(lab());
  });

  it("keeps the swarm when the first of two managers is gone", async () => {
    await hosts().rebuild("h2");
    settle(2);
    await start();
    const id = await swarmId("h1");
    await hosts().cutPower("h1");
    settle(2, "h1");
    await assert.rejects(start(), /--force-new-cluster/);
    await recovered(lab());
    assert.deepEqual([await nodes("h2"), await swarmId("h2")], ["h2", id]);
    await unchanged(lab());
  });

  it("leaves redis on its new host when the first one is rebuilt", async () => {
    assert.equal(
      await hosts().on(
        "h2",
        `docker volume ls --quiet --filter label=dockernet.stack=${lab().name}`,
      ),
      "hits",
    );
    await redis("h2", "set kept yes");
    await hosts().rebuild("h1");
    settle(1);
    await start();
    assert.equal(await redis("h2", "get kept"), "yes");
  });

  it("creates a new swarm only on request when the only manager is gone", async () => {
    await hosts().cutPower("h2");
    settle(1, "h2");
    await assert.rejects(start(), /docker swarm leave/);
    await recovered(lab());
    assert.equal(await nodes("h1"), "h1");
    await unchanged(lab());
  });

  it("is destroyed without the host that is gone", async () => {
    await lab().stack.destroy();
    await pair.isBare("h1");
  });
}
