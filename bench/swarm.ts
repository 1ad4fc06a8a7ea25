import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { assignments, readScript } from "../components/internal/shell/scriptText.ts";
import { runOverSsh } from "../lab/hosts/overSsh.ts";
import { type BenchmarkRun, type ComparedTool, compare, report } from "./compare.ts";
import { makeNodes } from "./nodes.ts";
import { benchmarkProject } from "./project.ts";
import { makeSwarm, type Swarm } from "./swarm/swarm.ts";
import { REPLICAS, serviceNames, stackFile } from "./swarm/workload.ts";

const SCRIPT = new URL("swarm/manager.sh", import.meta.url);
const NODES = 7;
const MANAGERS = 3;
const TASKS = 100;

/**
 * Measures deploying, updating and removing swarm services on seven practice nodes with three
 * tools: Pulumi, `docker stack deploy` and `docker service create`.
 */
export async function swarm(benchmark: BenchmarkRun): Promise<string> {
  const nodes = await makeNodes(NODES, "node13");
  try {
    benchmark.signal.throwIfAborted();
    const cluster = await makeSwarm(benchmark.work, nodes, MANAGERS);
    const pulumi = (size: number): ComparedTool => byPulumi(cluster, size / REPLICAS, benchmark);
    const stack = (size: number): ComparedTool => byStack(cluster, size / REPLICAS, benchmark);
    const service = (size: number): ComparedTool => byService(cluster, size / REPLICAS, benchmark);
    // A node starts its first containers more slowly, so run a warm-up and discard its timings.
    await compare({ ...benchmark, rounds: 1 }, [REPLICAS], stack);
    return report(
      `N tasks, ${REPLICAS} of each service`,
      await compare(benchmark, [TASKS], pulumi, stack, service),
    );
  } finally {
    await nodes.remove();
  }
}

/**
 * Returns helpers that run a function of manager.sh on the swarm manager. Each call opens one SSH
 * connection.
 */
function onManager(swarm: Swarm, services: number, signal: AbortSignal) {
  const { address, hostKey, keyFile, image: IMAGE, network: NETWORK } = swarm;
  const access = { address, port: 22, user: "root", sudo: false, hostKey, keyFile };
  const names = serviceNames(services);
  const call = (verb: string, revision = 1) => {
    const STACK = stackFile(names, IMAGE, NETWORK, revision);
    const counts = { REPLICAS: String(REPLICAS), REVISION: String(revision) };
    const variables = { SERVICES: names.join(" "), ...counts, IMAGE, NETWORK, STACK };
    return runOverSsh(access, [assignments(variables), readScript(SCRIPT), verb].join("\n"), {
      signal,
    });
  };
  /**
   * Extends a timed task so that the task ends only once the swarm has reached the expected state.
   * Every tool is then timed up to the same point.
   */
  const until = (task: () => Promise<unknown>, verb: string, revision?: number) => () =>
    task().then(() => call(verb, revision));
  return { call, until };
}

/**
 * Returns the benchmark tool that deploys the swarm services with dockernet. The Pulumi program
 * runs on the workstation and uses a temporary state.
 */
function byPulumi(swarm: Swarm, services: number, { work, signal }: BenchmarkRun): ComparedTool {
  const { until } = onManager(swarm, services, signal);
  const { begin, call, end } = benchmarkProject(
    new URL("swarm/services", import.meta.url),
    mkdtempSync(join(work, "services-")),
    signal,
  );
  return {
    name: "Pulumi",
    before: () =>
      begin({ swarm: JSON.stringify(swarm), services: String(services), revision: "1" }),
    tasks: {
      up: until(() => call("up"), "settle"),
      "preview, nothing to do": () => call("preview", "--expect-no-changes"),
      update: until(() => call("up", "--config", "revision=2"), "settle", 2),
      down: until(() => call("destroy"), "empty"),
    },
    after: end,
  };
}

/** Defines a benchmark tool whose tasks run the named functions of manager.sh. */
const byShellFunctions =
  (name: string, up: string, update: string, down: string) =>
  (swarm: Swarm, services: number, { signal }: BenchmarkRun): ComparedTool => {
    const { call, until } = onManager(swarm, services, signal);
    const tasks = {
      up: until(() => call(up), "settle"),
      update: until(() => call(update, 2), "settle", 2),
      down: until(() => call(down), "empty"),
    };
    return { name, tasks };
  };
const byStack = byShellFunctions("stack deploy", "deploy", "deploy", "take_down");
const byService = byShellFunctions("service create", "create", "change", "remove");
