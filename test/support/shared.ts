import { suiteState } from "./suiteState.ts";

/**
 * Something that the test files of a suite share (test/runner/tiers.ts). The first test that asks
 * makes it, each leaves it as it was, and it is removed after the last. A failed test or hook may
 * have left it broken, so the next one that asks gets a new one.
 */
export function shared<T>(
  make: () => Promise<T>,
  remove: (made: T) => Promise<void>,
): () => Promise<T> {
  let current: { readonly made: Promise<T>; readonly failures: number } | undefined;
  const unremoved: Error[] = [];
  const discard = async (old = current) => {
    // If it could not be made, the test that asked for it has said so.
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
