import { suiteState } from "./suiteState.ts";

/**
 * Returns a getter for a fixture that the test files of one suite share (see test/runner/tiers.ts).
 * The first call creates the fixture, every test must leave the fixture unchanged, and the fixture
 * is removed after the last test. A failed test or hook may have broken the fixture, so the next
 * call after a failure recreates the fixture.
 */
export function shared<T>(
  make: () => Promise<T>,
  remove: (made: T) => Promise<void>,
): () => Promise<T> {
  let current: { readonly made: Promise<T>; readonly failures: number } | undefined;
  const unremoved: Error[] = [];
  const discard = async (old = current) => {
    // Ignore a failed creation here, because the test that requested the fixture has already
    // reported the error.
    const made = await old?.made.catch(() => undefined);
    if (made !== undefined) await remove(made).catch((error) => unremoved.push(error));
  };
  after(async function () {
    this.timeout(400_000);
    await discard();
    if (unremoved.length > 0) throw new Error(unremoved.map(({ message }) => message).join("\n"));
  });
  return () => {
    const { failures } = suiteState;
    if (current?.failures !== failures) current = { made: discard().then(make), failures };
    return current.made;
  };
}
