import { readdirSync, readFileSync } from "node:fs";

const SAMPLE_MS = 250;

/**
 * Samples the resident memory of all processes below this one. The result ends that, and returns
 * the highest sum in MiB.
 */
export function watchMemory(): () => number {
  let peak = 0;
  const timer = setInterval(() => {
    peak = Math.max(peak, kibibytes(`${process.pid}`) - process.memoryUsage.rss() / 1024);
  }, SAMPLE_MS).unref();
  return () => {
    clearInterval(timer);
    return peak / 1024;
  };
}

function kibibytes(pid: string): number {
  try {
    const own = Number(
      /^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0,
    );
    return readdirSync(`/proc/${pid}/task`)
      .flatMap(
        (thread) =>
          readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").match(/\d+/g) ?? [],
      )
      .reduce((sum, child) => sum + kibibytes(child), own);
  } catch {
    // It has just ended.
    return 0;
  }
}
