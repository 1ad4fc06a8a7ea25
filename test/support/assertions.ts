import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { suiteState } from "./suiteState.ts";

/** Asserts that something fails, and returns its message. */
export const messageOf = (failing: Promise<unknown>): Promise<string> =>
  failing.then(
    () => assert.fail("no error"),
    (error: Error) => error.message,
  );

/**
 * For `assert.throws` and `assert.rejects`: an error whose message has these values, in this order
 * and in any words.
 */
export const naming =
  (...values: readonly string[]) =>
  ({ message }: Pick<Error, "message">): true => {
    let rest = message;
    for (const value of values) {
      assert.ok(rest.includes(value), `no ${value} in its place: ${message}`);
      rest = rest.slice(rest.indexOf(value) + value.length);
    }
    return true;
  };

/**
 * Repeats assertions until they hold. A command in them may fail meanwhile; a mistake of the test
 * ends it at once.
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
      // A TypeError with a cause is how fetch says that nobody answers.
      const isMistake =
        (error instanceof TypeError && !error.cause) || error instanceof ReferenceError;
      if (isMistake || suiteState.isInterrupted || Date.now() >= end) throw error;
    }
  }
}
