import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type * as z from "zod";
import { SetupError } from "../../toolchain/step.ts";

/**
 * Reads and validates one of the test runner's JSON files. Returns undefined if the file does not
 * exist.
 */
export function readStored<T>(file: string, schema: z.ZodType<T>): T | undefined {
  try {
    return schema.parse(JSON.parse(readFileSync(file, "utf8")));
  } catch (error) {
    const { code = "damaged" } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    throw new SetupError(`cannot read ${file} (${code}); remove it to go on without it`);
  }
}

/** Writes a JSON file atomically, because a test run may be killed at any moment. */
export function store(file: string, value: unknown): void {
  const partial = `${file}.${process.pid}`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(partial, `${JSON.stringify(value, undefined, 2)}\n`, { flush: true });
  renameSync(partial, file);
}
