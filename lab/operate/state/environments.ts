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

/** Returns the environments with a preset or a settings file. */
export const environments = (): string[] => {
  const files = readdirSync(FOLDER).flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? []);
  return [...new Set([...Object.keys(PRESETS), ...files])].sort();
};

/** Refuses an environment without settings. */
export function requireSettings(environment: string): void {
  if (environments().includes(environment)) return;
  throw new LabError(
    `there is no environment ${environment} in stacks/; there are ${environments().join(", ")}`,
  );
}

/** Returns the name of the project that Pulumi finds from a folder; undefined if there is none. */
export function projectIn(folder = "."): string | undefined {
  const file = ["Pulumi.yaml", "Pulumi.yml", "Pulumi.json"]
    .map((name) => resolve(folder, name))
    .find(existsSync);
  if (file) return String(parseDocument(readFileSync(file, "utf8")).get("name"));
  return resolve(folder) === "/" ? undefined : projectIn(resolve(folder, ".."));
}

/**
 * Whether Pulumi finds another project from a folder, whose stacks are not environments whatever
 * their names.
 */
export const isOtherProject = (folder = "."): boolean =>
  (projectIn(folder) ?? PROJECT_NAME) !== PROJECT_NAME;
