import { distinct, type Finding } from "../../hosts/finding.ts";

type Suspect = () => readonly Finding[] | Promise<readonly Finding[]>;

/** Later suspects would name consequences of the first. */
export async function firstOf(...suspects: readonly Suspect[]): Promise<Finding[]> {
  for (const suspect of suspects) {
    const found = await suspect();
    if (found.length > 0) return distinct(found);
  }
  return [];
}
