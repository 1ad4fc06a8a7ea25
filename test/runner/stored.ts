import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type * as z from "zod";
import { SetupError } from "../../toolchain/step.ts";

/** Reads a JSON file of the runner; undefined if there is none. */
export function readStored<T>(file: string, schema: z.ZodType<T>): T | undefined {
  try {
    return schema.parse(JSON.parse(readFileSync(file, "utf8")));
  } catch (error) {
    const { code = "damaged" } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    throw new SetupError(`cannot read ${file} (${code}); remove it to go on without it`);
  }
}

/** Writes a JSON file, whole or not at all: a run may be killed at any moment. */
export function store(file: string, value: unknown): void {
  const partial = `${file}.${process.pid}`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(partial, `${JSON.stringify(value, undefined, 2)}\n`, { flush: true });
  renameSync(partial, file);
}
