import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { subBlock } from "../components/lib/cidr.ts";
import { errorTail, run } from "../components/lib/util/run.ts";
import { type ImageOrigin, imageSource } from "../stacks/environment/images.ts";
import { compose, presentCompose } from "../toolchain/compose.ts";
import { runOrUndefined } from "../toolchain/run.ts";
import { bring } from "../toolchain/step.ts";
import { type BenchmarkRun, type ComparedTool, compare, type Timing } from "./compare.ts";
import { project } from "./project.ts";
import { BENCH_LABEL, COMMAND } from "./sleeper.ts";

/** Each workload takes the next /24: a network that could not be removed keeps its block. */
const SUBNETS = "10.64.0.0/12";

/**
 * N sleeping containers on a network of their own, by `Container`, the Docker provider alone,
 * `ComposeProject` and Docker Compose.
 */
export async function containers(
  benchmark: BenchmarkRun,
  sizes: readonly number[],
): Promise<Timing[]> {
  const image = await sleeperImage();
  await bring([[compose]]);
  let made = process.pid % 2048;
  const workload = (size: number): Workload => {
    const subnet = subBlock(SUBNETS, 24, made++ % 4096);
    return { id: `b${process.pid}-${made}`, size, image, subnet };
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
  /** Value of {@link BENCH_LABEL} on all objects. */
  readonly id: string;
  readonly size: number;
  readonly image: string;
  readonly subnet: string;
}

/** A Pulumi program with a state of its own. */
function byPulumi(
  kind: "Container" | "provider" | "ComposeProject",
  workload: Workload,
  { work, signal }: BenchmarkRun,
): ComparedTool {
  const { id, size, image, subnet } = workload;
  const { begin, call, end } = project(new URL("pulumi", import.meta.url), join(work, id), signal);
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
    check: checkOf(workload),
    after: () => sweep(workload).finally(end),
  };
}

/** Writes the workload as a Compose file, and returns its path. */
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
      down: () => call("down").catch(unlessStuck),
    },
    check: checkOf(workload),
    after: () => sweep(workload),
  };
}

/**
 * Parallel removals may leave a network that old engines cannot remove
 * (docs/internals/container.md). Their time counts all the same.
 */
function unlessStuck(error: unknown): void {
  if (!errorTail(error, 1).includes("has active endpoints")) throw error;
  console.log(
    "the engine has lost count of the endpoints, and keeps the network until it restarts",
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

/** Fails unless all containers run after `up`, and none is left after `down`. */
const checkOf = (workload: Workload) => async (task: string) => {
  const running = (await idsOf(workload, "ps")).length;
  const expected = task === "down" ? 0 : workload.size;
  if (running !== expected)
    throw new Error(`${running} containers run after ${task} instead of ${expected}`);
};

/**
 * Removes leftovers. The network may stay: an engine that lost count of its endpoints never removes
 * it.
 */
async function sweep(workload: Workload): Promise<void> {
  for (const id of await idsOf(workload, "ps", "--all"))
    await runOrUndefined("docker", ["rm", "--force", id]);
  for (const id of await idsOf(workload, "network", "ls"))
    await runOrUndefined("docker", ["network", "rm", id]);
}

/** Id of an image with `sleep`: the base of the project's own images. */
async function sleeperImage(): Promise<string> {
  const source = imageSource("web", process.env.DOCKERNET_IMAGES as ImageOrigin);
  const name = "reference" in source ? source.reference : String(source.base);
  const inspect = () => run("docker", ["image", "inspect", "--format", "{{.Id}}", name]);
  return inspect().catch(async () => {
    await run("docker", ["pull", "--quiet", name]);
    return inspect();
  });
}
