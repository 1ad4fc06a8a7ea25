import { distinctFindings, type Finding } from "../../hosts/finding.ts";

type CauseFinder = () => readonly Finding[] | Promise<readonly Finding[]>;

/**
 * Runs the finders in order and returns the findings of the first one that has any. Later finders
 * would only report consequences of the same cause.
 */
export async function firstFindingsOf(...finders: readonly CauseFinder[]): Promise<Finding[]> {
  for (const find of finders) {
    const found = await find();
    if (found.length > 0) return distinctFindings(found);
  }
  return [];
}
