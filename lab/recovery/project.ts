import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parse } from "yaml";
import { LabError } from "../hosts/errors.ts";

const projectFileIn = (folder: string): string | undefined =>
  ["json", "yaml", "yml"].map((end) => join(folder, `Pulumi.${end}`)).find(existsSync);

/** Finds the Pulumi project around a folder, as `pulumi` does. */
export function projectFolder(folder = process.cwd()): string {
  if (projectFileIn(folder)) return folder;
  if (dirname(folder) === folder)
    throw new LabError("run this command in your Pulumi project; there is no Pulumi.yaml here");
  return projectFolder(dirname(folder));
}

/** Returns the folder in which Pulumi runs a project's program, and so its local scripts. */
export function programFolder(project: string): string {
  const file = projectFileIn(project);
  const { main = "." } = file ? parse(readFileSync(file, "utf8")) : {};
  const path = resolve(project, main);
  return statSync(path).isDirectory() ? path : dirname(path);
}
