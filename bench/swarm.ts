import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { assignments, readScript } from "../components/host-script/scriptText.ts";
import { runOverSsh } from "../lab/hosts/overSsh.ts";
import { type BenchmarkRun, type ComparedTool, compare, report } from "./compare.ts";
import { makeNodes } from "./nodes.ts";
import { project } from "./project.ts";
import { makeSwarm, type Swarm } from "./swarm/swarm.ts";
import { REPLICAS, serviceNames, stackFile } from "./swarm/workload.ts";

const SCRIPT = new URL("swarm/manager.sh", import.meta.url);
const [NODES, MANAGERS] = [7, 3];
const TASKS = 100;

/**
 * Services on seven practice nodes, by Pulumi, by `docker stack deploy` and by
 * `docker service create`.
 */
export async function swarm(benchmark: BenchmarkRun): Promise<string> {
  const nodes = await makeNodes(NODES, "node13");
  try {
    benchmark.signal.throwIfAborted();
    const made = await makeSwarm(benchmark.work, nodes, MANAGERS);
    const [pulumi, stack, service] = [byPulumi, byStack, byService].map(
      (make) => (size: number) => make(made, size / REPLICAS, benchmark),
    ) as [
      (size: number) => ComparedTool,
      (size: number) => ComparedTool,
      (size: number) => ComparedTool,
    ];
    // The first containers of a node take longer.
    await compare({ ...benchmark, rounds: 1 }, [REPLICAS], stack);
    return report(
      `N tasks, ${REPLICAS} of each service`,
      await compare(benchmark, [TASKS], pulumi, stack, service),
    );
  } finally {
    await nodes.remove();
  }
}

/** Runs verbs of manager.sh on the manager, over one connection. */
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
  /** A task ends when it has the effect that all are measured by. */
  const until = (task: () => Promise<unknown>, verb: string, revision?: number) => () =>
    task().then(() => call(verb, revision));
  return { call, until };
}

/** This project: a Pulumi program with a state of its own, on the host that runs the benchmark. */
function byPulumi(swarm: Swarm, services: number, { work, signal }: BenchmarkRun): ComparedTool {
  const { until } = onManager(swarm, services, signal);
  const { begin, call, end } = project(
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

/** By verbs of manager.sh. */
const byVerbs =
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
const byStack = byVerbs("stack deploy", "deploy", "deploy", "take_down");
const byService = byVerbs("service create", "create", "change", "remove");
