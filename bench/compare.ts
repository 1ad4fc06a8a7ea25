import { errorTail } from "../components/internal/util/run.ts";
import { SetupError } from "../toolchain/step.ts";
import { watchMemory } from "./memory.ts";

/** The options and resources that a benchmark gets for one run. */
export interface BenchmarkRun {
  /** How many times the benchmark repeats each measurement. */
  readonly rounds: number;
  /** A scratch folder, which is removed after the benchmark run. */
  readonly work: string;
  /** Aborts when the user interrupts the benchmark. */
  readonly signal: AbortSignal;
}

/** One of the tools that a benchmark compares on the same workload, such as Pulumi or Compose. */
export interface ComparedTool {
  readonly name: string;
  /** The tool's timed tasks by name. The tasks run in the order in which they are listed. */
  readonly tasks: Readonly<Record<string, () => Promise<unknown>>>;
  /** Prepares the tool before its first task. The preparation is not timed. */
  readonly before?: () => Promise<unknown>;
  /** Returns a growing number, such as that of logins. A timing has the increase during its task. */
  readonly counter?: () => number;
  /** Verifies the result after each of the tool's tasks. The verification is not timed. */
  readonly check?: (task: string) => Promise<unknown>;
  /** Cleans up after the tool's tasks, even if a task failed. The cleanup is not timed. */
  readonly after?: () => Promise<unknown>;
}

/** One measurement: the time and memory that a tool needed for a task at one workload size. */
export interface Timing {
  readonly subject: string;
  readonly size: number;
  readonly task: string;
  readonly seconds: number;
  /** The tool's peak memory during the task, not counting the Docker engine's memory. */
  readonly MiB: number;
  /** The increase of the tool's `counter`. */
  readonly count?: number;
}

/**
 * Measures the tools in sequence, for every workload size in every round. Each round starts with a
 * different tool, so that no tool always runs first.
 */
export async function compare(
  { rounds, signal }: Pick<BenchmarkRun, "rounds" | "signal">,
  sizes: readonly number[],
  ...toolFactories: readonly ((size: number) => ComparedTool)[]
): Promise<Timing[]> {
  const timings: Timing[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const size of sizes) {
      for (const [index] of toolFactories.entries()) {
        signal.throwIfAborted();
        const createTool = toolFactories[(index + round) % toolFactories.length];
        if (createTool) timings.push(...(await measure(createTool(size), size)));
      }
    }
  }
  return timings;
}

async function measure(
  { name, tasks, before, counter = () => 0, check, after }: ComparedTool,
  size: number,
): Promise<Timing[]> {
  const timings: Timing[] = [];
  await before?.();
  try {
    for (const [task, work] of Object.entries(tasks)) {
      const peak = watchMemory();
      const countBefore = counter();
      const began = performance.now();
      await work().catch((error) => {
        throw new SetupError(`${name} ${task} failed: ${errorTail(error)}`);
      });
      const seconds = (performance.now() - began) / 1000;
      console.log(`${name}, N = ${size}, ${task}: ${seconds.toFixed(2)} s`);
      timings.push({
        subject: name,
        size,
        task,
        seconds,
        MiB: peak(),
        count: counter() - countBefore,
      });
      await check?.(task);
    }
  } finally {
    await after?.();
  }
  return timings;
}

/**
 * Returns a Markdown table with each tool's median for every task and workload size. The last
 * columns give the first tool's median divided by each other tool's median.
 */
export function report(
  title: string,
  timings: readonly Timing[],
  unit: "seconds" | "MiB" | "count" = "seconds",
): string {
  const distinct = <T>(field: (timing: Timing) => T) => [...new Set(timings.map(field))];
  const [firstTool = "", ...otherTools] = distinct(({ subject }) => subject);
  const tools = [firstTool, ...otherTools];
  const medianOf = (subject: string, size: number, task: string) =>
    median(
      timings
        .filter((t) => t.subject === subject && t.size === size && t.task === task)
        .map((t) => t[unit] ?? 0),
    );
  const rows = distinct(({ size }) => size).flatMap((size) =>
    distinct(({ task }) => task).map((task) => {
      const medians = tools.map((subject) => medianOf(subject, size, task));
      const [first, ...rest] = medians;
      const ratios = rest.map((other) => (first && other ? first / other : undefined));
      const cells = [...medians, ...ratios].map((value) => value?.toFixed(2) ?? "");
      return [size, task, ...cells];
    }),
  );
  const ratioHeadings = otherTools.map((other) => `${firstTool} / ${other}`);
  const head = ["N", "task", ...tools, ...ratioHeadings];
  return `${title}; ${unit}, medians\n\n${markdownTable(head, rows)}`;
}

export const markdownTable = (
  head: readonly string[],
  rows: readonly (readonly unknown[])[],
): string =>
  [head, head.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");

export function median(values: readonly number[]): number | undefined {
  const sorted = values.toSorted((a, b) => a - b);
  const low = sorted[(sorted.length - 1) >> 1];
  const high = sorted[sorted.length >> 1];
  return low === undefined || high === undefined ? undefined : (low + high) / 2;
}
