import { distinctFindings, type Finding } from "../../../components/internal/index.ts";

type CauseFinder = () => readonly Finding[] | Promise<readonly Finding[]>;

/**
 * Runs functions that each look for one cause of a failure, in order, and returns the findings of
 * the first function that has any. Later functions would only report consequences of the same
 * cause.
 */
export async function firstFindingsOf(...finders: readonly CauseFinder[]): Promise<Finding[]> {
  for (const find of finders) {
    const found = await find();
    if (found.length > 0) return distinctFindings(found);
  }
  return [];
}
