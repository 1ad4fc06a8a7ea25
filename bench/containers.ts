import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { subBlock } from "../components/internal/util/cidr.ts";
import { errorTail, run } from "../components/internal/util/run.ts";
import { type ImageOrigin, imageSource } from "../stacks/environment/images.ts";
import { compose, presentCompose } from "../toolchain/compose.ts";
import { runOrUndefined } from "../toolchain/run.ts";
import { runSetupSteps } from "../toolchain/step.ts";
import { type BenchmarkRun, type ComparedTool, compare, type Timing } from "./compare.ts";
import { benchmarkProject } from "./project.ts";
import { BENCH_LABEL, COMMAND } from "./sleeper.ts";

/**
 * Each benchmark workload gets a new /24 from this range, because an earlier network that Docker
 * could not remove still occupies its subnet.
 */
const SUBNETS = "10.64.0.0/12";

/**
 * Measures creating and removing N sleeping containers on a dedicated network with four tools: the
 * `Container` component, the plain Docker provider, the `ComposeProject` component and Docker
 * Compose.
 */
export async function containers(
  benchmark: BenchmarkRun,
  sizes: readonly number[],
): Promise<Timing[]> {
  const image = await sleeperImage();
  await runSetupSteps([[compose]]);
  let counter = process.pid % 2048;
  const workload = (size: number): Workload => {
    const subnet = subBlock(SUBNETS, 24, counter % 4096);
    counter += 1;
    return { id: `b${process.pid}-${counter}`, size, image, subnet };
  };
  return compare(
    benchmark,
    sizes,
    (size) => byPulumi("Container", workload(size), benchmark),
    (size) => byPulumi("provider", workload(size), benchmark),
    (size) => byPulumi("ComposeProject", workload(size), benchmark),
    (size) => byCompose(workload(size), benchmark),
  );
}

interface Workload {
  /**
   * The workload's id. Every Docker object of the workload has this id in the label
   * {@link BENCH_LABEL}.
   */
  readonly id: string;
  readonly size: number;
  readonly image: string;
  readonly subnet: string;
}

/**
 * Returns a benchmark tool that creates the containers with a Pulumi program, which uses a
 * temporary Pulumi state.
 */
function byPulumi(
  kind: "Container" | "provider" | "ComposeProject",
  workload: Workload,
  { work, signal }: BenchmarkRun,
): ComparedTool {
  const { id, size, image, subnet } = workload;
  const { begin, call, end } = benchmarkProject(
    new URL("pulumi", import.meta.url),
    join(work, id),
    signal,
  );
  return {
    name: kind,
    before: () =>
      begin({ kind, id, size: String(size), image, subnet, file: composeFile(workload, work) }),
    tasks: {
      up: () => call("up"),
      "preview, nothing to do": () => call("preview"),
      "preview --refresh": () => call("preview", "--refresh"),
      down: () => call("destroy"),
    },
    check: containerCountCheck(workload),
    after: () => removeLeftovers(workload).finally(end),
  };
}

/** Writes the benchmark workload to a Compose file, and returns the file's path. */
function composeFile({ id, size, image, subnet }: Workload, work: string): string {
  const labels = { [BENCH_LABEL]: id };
  const services = Array.from({ length: size }, (_, i) => [
    `sleeper-${i + 1}`,
    { image, command: COMMAND, labels, init: true },
  ]);
  const networks = { default: { ipam: { config: [{ subnet }] }, labels } };
  const file = join(work, `compose-${id}.json`);
  writeFileSync(
    file,
    JSON.stringify({ name: `bench-${id}`, services: Object.fromEntries(services), networks }),
  );
  return file;
}

function byCompose(workload: Workload, { work }: BenchmarkRun): ComparedTool {
  const [program = "", ...args] = [
    ...(presentCompose() ?? []),
    "--file",
    composeFile(workload, work),
  ];
  const call = (...task: string[]) => run(program, [...args, ...task]);
  return {
    name: "Compose",
    tasks: {
      up: () => call("up", "--wait", "--pull", "never"),
      down: () => call("down").catch(ignoreStuckNetwork),
    },
    check: containerCountCheck(workload),
    after: () => removeLeftovers(workload),
  };
}

/**
 * Ignores Docker's "has active endpoints" error and rethrows all other errors. After containers are
 * removed in parallel, an old engine may be unable to remove their network
 * (docs/reference/container-behaviour.md). The benchmark still records the time of that removal.
 */
function ignoreStuckNetwork(error: unknown): void {
  if (!errorTail(error, 1).includes("has active endpoints")) throw error;
  console.log(
    "Docker miscounted the network's endpoints, " +
      "so the network cannot be removed until the engine restarts",
  );
}

const idsOf = async ({ id }: Workload, ...kind: string[]): Promise<string[]> => {
  const printed = await run("docker", [
    ...kind,
    "--quiet",
    "--filter",
    `label=${BENCH_LABEL}=${id}`,
  ]);
  return printed.split("\n").filter((each) => each !== "");
};

/**
 * Returns a function that throws unless the expected number of containers is running: none after
 * the task `down`, and all of the workload's containers after any other task.
 */
const containerCountCheck = (workload: Workload) => async (task: string) => {
  const running = (await idsOf(workload, "ps")).length;
  const expected = task === "down" ? 0 : workload.size;
  if (running !== expected)
    throw new Error(`expected ${expected} running containers after ${task}, but found ${running}`);
};

/**
 * Removes the containers and the network that a benchmark workload left behind. Errors are ignored,
 * because an engine that has miscounted a network's endpoints refuses to remove the network.
 */
async function removeLeftovers(workload: Workload): Promise<void> {
  for (const id of await idsOf(workload, "ps", "--all"))
    await runOrUndefined("docker", ["rm", "--force", id]);
  for (const id of await idsOf(workload, "network", "ls"))
    await runOrUndefined("docker", ["network", "rm", id]);
}

/**
 * Returns the id of an image that contains `sleep`, and pulls the image if necessary. The benchmark
 * reuses the base image of the project's own images.
 */
async function sleeperImage(): Promise<string> {
  const source = imageSource("web", process.env.DOCKERNET_IMAGES as ImageOrigin);
  const name = "reference" in source ? source.reference : String(source.base);
  const inspect = () => run("docker", ["image", "inspect", "--format", "{{.Id}}", name]);
  return inspect().catch(async () => {
    await run("docker", ["pull", "--quiet", name]);
    return inspect();
  });
}
