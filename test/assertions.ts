import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";

/** Asserts that something fails, and returns its message. */
export const messageOf = (failing: Promise<unknown>): Promise<string> =>
  failing.then(
    () => assert.fail("no error"),
    (error: Error) => error.message,
  );

/** Repeats assertions until they hold. Any other error ends it at once. */
export async function eventually(assertions: () => unknown, withinMs = 60_000, pauseMs = 200): Promise<void> {
  for (const end = Date.now() + withinMs; ; await setTimeout(pauseMs)) {
    try {
      await assertions();
      return;
    } catch (error) {
      if (!(error instanceof assert.AssertionError) || Date.now() >= end) throw error;
    }
  }
}
