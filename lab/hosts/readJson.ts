import type * as z from "zod";
import { ProbeError } from "./probeError.ts";

/**
 * Parses and validates the JSON output of a command. Throws a ProbeError that quotes the start of
 * the output if the output does not match the schema.
 */
export function readJson<T extends z.ZodType>(
  schema: T,
  printed: string,
  command: string,
): z.infer<T> {
  const { success, data } = schema.safeParse(parseJsonOrUndefined(printed));
  if (success) return data;
  throw new ProbeError(
    `${command} printed unexpected output: ${JSON.stringify(printed.trim().slice(0, 100))}`,
  );
}

/** Parses JSON text, or returns undefined if the text is not valid JSON. */
export function parseJsonOrUndefined(text: string | undefined): unknown {
  try {
    return JSON.parse(text ?? "");
  } catch {
    return undefined;
  }
}
