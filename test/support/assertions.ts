import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { suiteState } from "./suiteState.ts";

/** Asserts that the promise rejects, and returns the error's message. */
export const messageOf = (failing: Promise<unknown>): Promise<string> =>
  failing.then(
    () => assert.fail("no error"),
    (error: Error) => error.message,
  );

/**
 * Returns a validator for `assert.throws` and `assert.rejects`. The error's message must contain
 * the given values in the given order, and may have any wording around the values.
 */
export const naming =
  (...values: readonly string[]) =>
  ({ message }: Pick<Error, "message">): true => {
    let rest = message;
    for (const value of values) {
      assert.ok(rest.includes(value), `${value} is missing or out of order in: ${message}`);
      rest = rest.slice(rest.indexOf(value) + value.length);
    }
    return true;
  };

/**
 * Retries `assertions` until they pass or `withinMs` has elapsed. A failed assertion or command is
 * retried, but a bug in the test (a TypeError or ReferenceError) is thrown immediately.
 */
export async function eventually(
  assertions: () => unknown,
  withinMs = 60_000,
  pauseMs = 200,
): Promise<void> {
  for (const end = Date.now() + withinMs; ; await setTimeout(pauseMs)) {
    try {
      await assertions();
      return;
    } catch (error) {
      // fetch reports a failed connection as a TypeError with a `cause`, which is not a test bug.
      const isMistake =
        (error instanceof TypeError && !error.cause) || error instanceof ReferenceError;
      if (isMistake || suiteState.isInterrupted || Date.now() >= end) throw error;
    }
  }
}

export async function listOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = [];
  for await (const item of items) list.push(item);
  return list;
}
