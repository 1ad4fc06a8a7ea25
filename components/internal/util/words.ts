import * as z from "zod";

/** Maps each zod type name to the words that error messages use for the type. */
const TYPES: Readonly<Record<string, string>> = {
  array: "a list",
  tuple: "a list",
  object: "a map of settings",
  record: "a map of settings",
  string: "a string",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
};
/** The maximum number of characters of an invalid value that an error message shows. */
const SHOWN = 60;

/** Formats a value as JSON for an error message, and truncates long values. */
export function formatSettingValue(value: unknown): string {
  const text = JSON.stringify(value) ?? "nothing";
  return text.length > SHOWN ? `${text.slice(0, SHOWN)}…` : text;
}

/** Returns the zod `error` option that produces the message "expected WHAT, got VALUE". */
export const expected = (what: string) => ({
  error: ({ input }: { readonly input?: unknown }) =>
    `expected ${what}, got ${formatSettingValue(input)}`,
});

/** Returns the error message for an invalid value whose schema defines no message. */
export function valueProblem(issue: z.core.$ZodRawIssue): string {
  const got = formatSettingValue(issue.input);
  if (issue.code === "invalid_type")
    return `expected ${TYPES[issue.expected] ?? issue.expected}, got ${got}`;
  if (issue.code === "invalid_value")
    return `expected one of ${issue.values.map(String).join(", ")}, got ${got}`;
  return `expected another value, got ${got}`;
}

/**
 * Returns the schema of a non-empty string. `what` describes the expected value in error messages.
 */
export const text = (what: string) => z.string(expected(what)).min(1, expected(what));
