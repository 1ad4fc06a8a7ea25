import * as pulumi from "@pulumi/pulumi";
import { refusal } from "./sdk.ts";

/**
 * Validates a component's arguments and returns them as an output. `problemOf` reports invalid
 * arguments by returning or throwing an error message. If all arguments are plain values, the error
 * is thrown immediately, before anything is created. If any argument is an output, the error is
 * thrown once that output is known.
 */
export function checked<T>(
  component: pulumi.Resource | undefined,
  args: T,
  problemOf: (known: pulumi.Unwrap<T>) => string | undefined,
): pulumi.Output<pulumi.Unwrap<T>> {
  if (isPlain(args)) {
    const problem = attempt(() => problemOf(args as pulumi.Unwrap<T>));
    if (problem) throw refusal(problem, component);
    return pulumi.output(args);
  }
  return pulumi.output(args).apply((known) => {
    const problem = attempt(() => problemOf(known));
    if (problem) throw refusal(problem);
    return known;
  });
}

/** Returns true if a value contains no Pulumi output and no promise, at any depth. */
export function isPlain(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return true;
  if (pulumi.Output.isInstance(value) || value instanceof Promise) return false;
  return Object.values(value).every(isPlain);
}

function attempt(problem: () => string | undefined): string | undefined {
  try {
    return problem();
  } catch (error) {
    return (error as Error).message;
  }
}
