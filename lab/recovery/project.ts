import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { LabError } from "../hosts/errors.ts";

/** Finds the Pulumi project around a folder, as `pulumi` does. */
export function projectFolder(folder = process.cwd()): string {
  if (["yaml", "yml", "json"].some((end) => existsSync(join(folder, `Pulumi.${end}`))))
    return folder;
  if (dirname(folder) === folder)
    throw new LabError("run this command in your Pulumi project; there is no Pulumi.yaml here");
  return projectFolder(dirname(folder));
}
