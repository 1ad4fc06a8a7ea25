import { logError } from "./log.ts";
import { isStartedByCli, keepResourcesOnError, perRun, refusal } from "./sdk.ts";

const reasons = perRun((): string[] => []);

/**
 * Lets the update create and change all other resources, and then fails the update with `reason`.
 * As after any failure, Pulumi leaves the deletions for the next update.
 */
export async function failAtEnd(reason: string): Promise<void> {
  if (!isStartedByCli()) {
    // An inline program and our provider fail after a logged error. The CLI's programs do not.
    keepResourcesOnError();
    return logError(reason);
  }
  reasons().push(reason);
  if (reasons().length > 1) return;
  process.once("beforeExit", () => {
    throw refusal(reasons().join("\n"));
  });
}
