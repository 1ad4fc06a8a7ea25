import assert from "node:assert/strict";
import { verify } from "../../../lab/verify/checks/verify.ts";
import { eventually } from "../assertions.ts";
import { type Environment, failures } from "../environment/environment.ts";
import { NODES, runOn } from "../environment/onNode.ts";
import type { CounterService } from "./load.ts";

/**
 * Returns the URLs of the `swarm` lab's hit counter, and a function that reads the count from
 * redis.
 */
export async function counterOf(lab: Environment): Promise<CounterService> {
  const { hosts } = await lab.outputs();
  const redis =
    "docker exec $(docker ps -q --filter label=com.docker.swarm.service.name=redis) redis-cli get hits";
  return {
    urls: NODES.map((name) => `http://${hosts[name]?.address}:5000/`),
    hits: async () => Number(await runOn(lab, 1, "sh", "-c", redis)),
  };
}

/**
 * Kills dockerd on the worker node, and waits until the swarm has replaced the worker's task and
 * the service responds again.
 */
export async function killEngine(lab: Environment): Promise<void> {
  const running = () =>
    runOn(lab, 1, "docker", "service", "ps", "--quiet", "--filter", "desired-state=running", "web");
  const { checks, hosts } = await lab.outputs();
  const own = checks.filter(
    ({ kind, id }) => kind.startsWith("swarm") || id.startsWith("11.6-published"),
  );
  const before = await running();
  await runOn(lab, 2, "sh", "-c", "kill -9 $(pidof dockerd)");
  const answerAgain = async () => {
    assert.notEqual(await running(), before);
    assert.deepEqual(failures(await verify({ checks: own, hosts })), []);
  };
  await eventually(answerAgain, 120_000, 500);
  // The restarted engine has stopped test13 and treats the stop as a user's request, so the restart
  // policy unless-stopped does not start the container again.
  await runOn(lab, 2, "docker", "start", "test13");
}
