import { readFileSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { legacyHookDecode } from "@exodus/bytes/encoding-lite.js";
import { parse } from "yaml";
import { projectFileAround } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";

export function projectFolder(folder = process.cwd()): string {
  const file = projectFileAround(folder);
  if (file === undefined)
    throw new LabError("run this command in your Pulumi project; there is no Pulumi.yaml here");
  return dirname(file);
}

/** Returns the folder in which Pulumi runs a project's program, and so its local scripts. */
export function programFolder(project: string): string {
  const file = projectFileAround(project);
  const { main = "." } = file ? parse(legacyHookDecode(readFileSync(file))) : {};
  const path = resolve(project, main);
  return statSync(path).isDirectory() ? path : dirname(path);
}
