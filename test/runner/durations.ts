import { existsSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import type { Result } from "./count.ts";
import type { Results } from "./results.ts";
import { readStored, store } from "./stored.ts";

/**
 * The checked-in duration of each test file in seconds, used by clones that have no measurements
 * yet. `npm test -- --save-durations` updates the file.
 */
const FILE = join(import.meta.dirname, "durations.json");
const saved = () => readStored(FILE, z.record(z.string(), z.number())) ?? {};

/** Returns a test file's expected duration in seconds, or undefined if it was never measured. */
export type Durations = (file: string) => number | undefined;

export function expectedDurations({ seconds }: Results): Durations {
  const checkedIn = saved();
  return (file) => seconds(file) ?? checkedIn[file];
}

export function saveDurations(results: readonly Result[]): void {
  const passed = results.filter(({ failures }) => failures.length === 0);
  const all = {
    ...saved(),
    ...Object.fromEntries(passed.map(({ name, seconds }) => [name, Math.ceil(seconds)])),
  };
  const files = Object.keys(all).filter((name) => name.startsWith("test/") && existsSync(name));
  store(FILE, Object.fromEntries(files.sort().map((file) => [file, all[file]])));
}
