import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseDocument } from "yaml";
import { PRESETS } from "../../../stacks/settings/presets.ts";
import { PROJECT, PROJECT_NAME } from "../../../toolchain/environment.ts";
import { LabError } from "../../hosts/errors.ts";

const FOLDER = join(PROJECT, "stacks");

/** Returns the path of an environment's settings file, whether or not it exists. */
export const settingsOf = (environment: string): string =>
  join(FOLDER, `Pulumi.${environment}.yaml`);

/** Returns the names of all environments that have a built-in preset or a settings file. */
export const environments = (): string[] => {
  const files = readdirSync(FOLDER).flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? []);
  return [...new Set([...Object.keys(PRESETS), ...files])].sort();
};

/** Throws if the environment has neither a built-in preset nor a settings file in stacks/. */
export function requireSettings(environment: string): void {
  if (environments().includes(environment)) return;
  throw new LabError(
    `there is no environment ${environment} in stacks/; there are ${environments().join(", ")}`,
  );
}

/**
 * Returns the name of the Pulumi project in a folder or its nearest parent that has a project file.
 * Returns undefined if there is no project.
 */
export function projectIn(folder = "."): string | undefined {
  const file = ["Pulumi.yaml", "Pulumi.yml", "Pulumi.json"]
    .map((name) => resolve(folder, name))
    .find(existsSync);
  if (file) return String(parseDocument(readFileSync(file, "utf8")).get("name"));
  return resolve(folder) === "/" ? undefined : projectIn(resolve(folder, ".."));
}

/**
 * True if the folder belongs to a Pulumi project other than dockernet. The stacks of another
 * project are not environments, even if they have an environment's name.
 */
export const isOtherProject = (folder = "."): boolean =>
  (projectIn(folder) ?? PROJECT_NAME) !== PROJECT_NAME;
