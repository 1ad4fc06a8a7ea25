import { run } from "../components/lib/util/run.ts";
import { LAB_NAMES } from "../stacks/labs/index.ts";
import { makeEnvironment } from "../test/support/environment/environment.ts";
import { PROJECT } from "../toolchain/environment.ts";
import { type BenchmarkRun, compare, type Timing } from "./compare.ts";

/**
 * Measures how much stack traces slow down a preview. Previews all labs that can share an
 * environment, once with stack traces turned off (the default in index.ts) and once with them on.
 */
export async function traces(benchmark: BenchmarkRun): Promise<Timing[]> {
  // `swarm` and `etcd` conflict with `overlay`, and `app` needs a Compose file.
  const labs = LAB_NAMES.filter((name) => !["swarm", "etcd", "app"].includes(name));
  const lab = await makeEnvironment({ labs }, "bench");
  const subject = (name: string, env: NodeJS.ProcessEnv) => () => ({
    name,
    tasks: {
      preview: () =>
        run("pulumi", ["preview", "-s", lab.name], { cwd: PROJECT, env: { ...lab.env, ...env } }),
    },
  });
  try {
    const withTraces = subject("with", { NODE_OPTIONS: "--stack-trace-limit=11" });
    return await compare(benchmark, [1], subject("without", {}), withTraces);
  } finally {
    await lab.remove();
  }
}
