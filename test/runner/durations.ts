import { existsSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { TOOL_STAGES } from "./checks.ts";
import type { Result } from "./count.ts";
import type { Results } from "./results.ts";
import { readStored, store } from "./stored.ts";

/**
 * The checked-in duration of each test file and tool stage in seconds. The durations divide a run
 * into shards, and order the suites in a clone that has no measurements yet.
 * `npm test -- --save-durations` updates the file.
 */
const FILE = join(import.meta.dirname, "durations.json");
const saved = () => readStored(FILE, z.record(z.string(), z.number())) ?? {};

/** Returns a test file's expected duration in seconds, or undefined if it was never measured. */
export type Durations = (file: string) => number | undefined;

export function checkedInDurations(): Durations {
  const seconds = saved();
  return (file) => seconds[file];
}

export function expectedDurations({ seconds }: Results): Durations {
  const checkedIn = checkedInDurations();
  return (file) => seconds(file) ?? checkedIn(file);
}

export function saveDurations(results: readonly Result[]): void {
  const passed = results.filter(({ failures }) => failures.length === 0);
  const all = {
    ...saved(),
    ...Object.fromEntries(passed.map(({ name, seconds }) => [name, Math.ceil(seconds)])),
  };
  const files = Object.keys(all).filter(
    (name) => name in TOOL_STAGES || (name.startsWith("test/") && existsSync(name)),
  );
  store(FILE, Object.fromEntries(files.sort().map((file) => [file, all[file]])));
}
