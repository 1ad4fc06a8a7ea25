import { join } from "node:path";
import { makeEnvironment } from "../test/support/environment/environment.ts";
import { labCommand } from "../test/support/environment/labCommand.ts";
import { fixtureIn } from "../test/support/explain/fixture.ts";
import { bringImages } from "../test/support/images/bring.ts";
import { makeWorld, type World } from "../test/support/world.ts";
import { bundle } from "../toolchain/package/bundle.js";
import { type BenchmarkRun, type ComparedTool, compare, type Timing } from "./compare.ts";

/**
 * Measures `lab explain` in an environment with all single-host labs, both while a firewall rule
 * drops the probe packet and while the environment is healthy.
 */
export async function explain(benchmark: BenchmarkRun): Promise<Timing[]> {
  const lab = await makeEnvironment(
    { labs: ["namespaces", "bridge", "links", "ports", "isolation", "counter"] },
    "bench",
  );
  const command =
    (expected: number, ...args: Parameters<typeof labCommand>) =>
    async () => {
      const { code, stdout, stderr } = await labCommand(...args);
      if (code !== expected) throw new Error(stdout + stderr);
    };
  const questions = (code: number): ComparedTool["tasks"] => ({
    object: command(code, lab, "explain", "web-unpublished"),
    pair: command(code, lab, "explain", "host", "web-unpublished"),
    check: command(code, lab, "explain", "6.1-ping"),
    "no environment": command(
      code,
      { ...lab, name: "host" },
      "explain",
      `dockernet-${lab.name}-web-unpublished`,
    ),
  });
  const drill = {
    before: command(0, lab, "drill", "--start", "invisible"),
    after: command(0, lab, "drill", "--stop"),
  };
  try {
    await lab.stack.up();
    return await compare(
      benchmark,
      [1],
      () => ({ name: "dropped", tasks: questions(1), ...drill }),
      () => ({ name: "healthy", tasks: questions(0) }),
    );
  } finally {
    await lab.remove();
  }
}

/**
 * Measures the npm package's `dockernet` command on a host with 3 containers and on a host with
 * 100. On each host, all containers except one share the sending container's network and listen on
 * a port.
 */
export async function explainAmongMany(benchmark: BenchmarkRun): Promise<Timing[]> {
  const [IMAGE] = await bringImages(["tiny"]);
  const command = join(benchmark.work, "dockernet");
  await bundle(command);
  const worlds: World[] = [];
  const hostWith = async (count: number): Promise<() => ComparedTool> => {
    const world = await makeWorld();
    worlds.push(world);
    const fixture = fixtureIn(world, { IMAGE }, command);
    await fixture.sh(`build; for n in $(seq 4 ${count}); do start other$n front 80; done`);
    const tasks = {
      healthy: () => fixture.isHealthy("app db:5432"),
      localhost: () => fixture.finds("app localhost:5432", "localhost"),
      "localhost, no container has the port": () =>
        fixture.finds("app localhost:7000", "localhost"),
      "from outside": () => fixture.isHealthy("203.0.113.9 host:15432"),
    };
    return () => ({ name: `${count} containers`, tasks });
  };
  try {
    return await compare(benchmark, [1], await hostWith(100), await hostWith(3));
  } finally {
    for (const world of worlds) world.remove();
  }
}
