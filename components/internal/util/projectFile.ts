import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/** Finds the file of the Pulumi project around a folder, as `pulumi` does. */
export function projectFileAround(folder: string): string | undefined {
  const file = ["json", "yaml", "yml"].map((end) => join(folder, `Pulumi.${end}`)).find(existsSync);
  if (file !== undefined || dirname(folder) === folder) return file;
  return projectFileAround(dirname(folder));
}
