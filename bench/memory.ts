import { readdirSync, readFileSync } from "node:fs";

const SAMPLE_MS = 250;

/**
 * Starts sampling the total resident memory of this process's descendants. Returns a function that
 * stops the sampling and returns the highest total in MiB.
 */
export function watchMemory(): () => number {
  let peak = 0;
  const timer = setInterval(() => {
    const descendantsKiB = processTreeKiB(`${process.pid}`) - process.memoryUsage.rss() / 1024;
    peak = Math.max(peak, descendantsKiB);
  }, SAMPLE_MS).unref();
  return () => {
    clearInterval(timer);
    return peak / 1024;
  };
}

function processTreeKiB(pid: string): number {
  try {
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    const ownKiB = Number(/^VmRSS:\s*(\d+)/m.exec(status)?.[1] ?? 0);
    return readdirSync(`/proc/${pid}/task`)
      .flatMap(
        (thread) =>
          readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").match(/\d+/g) ?? [],
      )
      .reduce((sum, child) => sum + processTreeKiB(child), ownKiB);
  } catch {
    // The process exited while its files in /proc were being read, so count no memory for it.
    return 0;
  }
}
