import { perRun, refusal } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { cached } from "../../internal/util/objects.ts";

/** All resources of a host share a check and its error object, which Pulumi prints once. */
export const checks = perRun(() => new Map<string, Promise<void>>());

export function checkOnce(
  key: string,
  findProblem: () => Promise<string | undefined>,
): Promise<void> {
  return cached(checks(), key, () =>
    findProblem().then((problem) => {
      if (problem !== undefined) throw refusal(forTerminal(problem));
    }),
  );
}
