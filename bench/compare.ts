import { errorTail } from "../components/lib/util/run.ts";
import { SetupError } from "../toolchain/step.ts";
import { watchMemory } from "./memory.ts";

/**
 * One run of a benchmark: a folder that is removed afterwards, and a signal that aborts when it is
 * interrupted.
 */
export interface BenchmarkRun {
  readonly rounds: number;
  readonly work: string;
  readonly signal: AbortSignal;
}

/** A tool that does the same work as the others. Its tasks run in their order. */
export interface ComparedTool {
  readonly name: string;
  readonly tasks: Readonly<Record<string, () => Promise<unknown>>>;
  /** Unmeasured steps: before the first task, after each, and at the end in any case. */
  readonly before?: () => Promise<unknown>;
  readonly check?: (task: string) => Promise<unknown>;
  readonly after?: () => Promise<unknown>;
}

/** Duration of a task, for a workload of this size. */
export interface Timing {
  readonly subject: string;
  readonly size: number;
  readonly task: string;
  readonly seconds: number;
  /** Peak memory of the tool, without the engine. */
  readonly MiB: number;
}

/** Measures subjects in turn, in each round another one first. */
export async function compare(
  { rounds, signal }: Pick<BenchmarkRun, "rounds" | "signal">,
  sizes: readonly number[],
  ...makers: readonly ((size: number) => ComparedTool)[]
): Promise<Timing[]> {
  const timings: Timing[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const size of sizes) {
      for (const [index] of makers.entries()) {
        signal.throwIfAborted();
        const make = makers[(index + round) % makers.length];
        if (make) timings.push(...(await measure(make(size), size)));
      }
    }
  }
  return timings;
}

async function measure(
  { name, tasks, before, check, after }: ComparedTool,
  size: number,
): Promise<Timing[]> {
  const timings: Timing[] = [];
  await before?.();
  try {
    for (const [task, work] of Object.entries(tasks)) {
      const peak = watchMemory();
      const began = performance.now();
      await work().catch((error) => {
        throw new SetupError(`${name} ${task} failed: ${errorTail(error)}`);
      });
      const seconds = (performance.now() - began) / 1000;
      console.log(`${name}, N = ${size}, ${task}: ${seconds.toFixed(2)} s`);
      timings.push({ subject: name, size, task, seconds, MiB: peak() });
      await check?.(task);
    }
  } finally {
    await after?.();
  }
  return timings;
}

/** A Markdown table of medians, and of the ratios between the first subject and each other. */
export function report(
  title: string,
  timings: readonly Timing[],
  unit: "seconds" | "MiB" = "seconds",
): string {
  const each = <T>(of: (timing: Timing) => T) => [...new Set(timings.map(of))];
  const [own = "", ...others] = each(({ subject }) => subject);
  const time = (subject: string, size: number, task: string) =>
    median(
      timings
        .filter((t) => t.subject === subject && t.size === size && t.task === task)
        .map((t) => t[unit]),
    );
  const rows = each(({ size }) => size).flatMap((size) =>
    each(({ task }) => task).map((task) => {
      const [first, ...rest] = [own, ...others].map((subject) => time(subject, size, task));
      const ratios = rest.map((other) => (first && other ? first / other : undefined));
      return [size, task, ...[first, ...rest, ...ratios].map((value) => value?.toFixed(2) ?? "")];
    }),
  );
  const head = ["N", "task", own, ...others, ...others.map((other) => `${own} / ${other}`)];
  return `${title}; ${unit}, medians\n\n${markdown(head, rows)}`;
}

export const markdown = (head: readonly string[], rows: readonly (readonly unknown[])[]): string =>
  [head, head.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");

export function median(values: readonly number[]): number | undefined {
  const sorted = values.toSorted((a, b) => a - b);
  const [low, high] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return low === undefined || high === undefined ? undefined : (low + high) / 2;
}
