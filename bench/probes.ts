import { run } from "../components/internal/util/run.ts";
import { PRESETS } from "../stacks/settings/presets.ts";
import { makeEnvironment } from "../test/support/environment/environment.ts";
import { PROJECT } from "../toolchain/environment.ts";
import { type BenchmarkRun, type ComparedTool, compare, type Timing } from "./compare.ts";

/**
 * Measures a preview of an unchanged environment with the labs of the `practice` preset in three
 * cases: without drift probes, with drift probes, and with drift probes while one of the two hosts
 * drops all packets.
 */
export async function probes(benchmark: BenchmarkRun): Promise<Timing[]> {
  const lab = await makeEnvironment(
    { labs: PRESETS.practice?.labs, namespaces: { host: "docker-node1" } },
    "bench",
  );
  const preview = () =>
    run("pulumi", ["preview", "--suppress-outputs", "-s", lab.name], {
      cwd: PROJECT,
      env: lab.env,
    });
  const subject =
    (name: string, on: boolean, more: Partial<ComparedTool> = {}) =>
    (): ComparedTool => ({
      name,
      tasks: { preview },
      ...more,
      before: () =>
        lab.stack.setConfig("dockernet:probes", { value: String(on) }).then(more.before),
    });
  const node = ["exec", `dockernet-${lab.name}-docker-node2`];
  const rule = (verb: string) => () =>
    run("docker", [...node, "iptables", verb, "INPUT", "!", "-i", "lo", "-j", "DROP"]);
  try {
    await lab.stack.up();
    const silent = subject("a silent host", true, {
      before: rule("--insert"),
      after: rule("--delete"),
    });
    return [
      ...(await compare(benchmark, [1], subject("without", false), subject("with", true))),
      ...(await compare({ ...benchmark, rounds: 1 }, [1], silent)),
    ];
  } finally {
    await lab.remove();
  }
}
