import { processSizeProblem } from "../../container/args/limits.ts";
import type { Variables } from "../../host/access/lastRun.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { mapValues } from "../../internal/util/objects.ts";
import { runningServices } from "../model/services.ts";
import type { ComposeModel } from "../model/types.ts";
import { processTextsOf } from "./limits.ts";
import { MARK, nameInMark } from "./variables/marks.ts";

const MARKS = new RegExp(MARK, "g");

/**
 * Returns a problem for each service whose secrets make a variable or a word too large to start a
 * program with. `sizeProblems` misses those services, because the model has only a secret's mark.
 */
export async function secretSizeProblems(
  model: ComposeModel,
  variables: Variables,
): Promise<string[]> {
  const values = new Map<string, string>();
  for (const [name, input] of Object.entries(variables))
    values.set(name, (await valueIfKnown(input)) ?? "");

  return runningServices(model).flatMap(([serviceName, service]) => {
    const used = new Set<string>();
    const fill = (text: string): string =>
      text.replaceAll(MARKS, (_, encoded) => {
        used.add(nameInMark(encoded));
        return values.get(nameInMark(encoded)) ?? "";
      });
    const { environment, ...lines } = processTextsOf(service);
    const problem = processSizeProblem({
      environment: mapValues(environment, (value) => value && fill(value)),
      ...mapValues(lines, (words) => words?.map(fill)),
    });
    if (problem === undefined) return [];
    const lengthOf = (name: string): number => values.get(name)?.length ?? 0;
    const [largest] = [...used].sort((a, b) => lengthOf(b) - lengthOf(a));
    return `services.${serviceName}.${problem}. The service's largest secret is the variable ${largest}`;
  });
}
