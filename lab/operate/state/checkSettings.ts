import { RunError } from "@pulumi/pulumi/errors.js";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { fitToState } from "../../../stacks/settings/fitToState.ts";
import type { ExistingResource } from "../../../stacks/settings/lastOutputs.ts";
import { withPreset } from "../../../stacks/settings/presets.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { type Finding, problem } from "../../hosts/finding.ts";
import { identityOf } from "../../verify/declared/ours.ts";
import { SECRET } from "./settingsFile.ts";

/** Valid settings, or the error that a preview would print. */
type Checked = { config: Config } | { wrong: Finding };

/** Validates the settings, and fills in their defaults. */
export function checkSettings(environment: string, raw: Readonly<Record<string, string>>): Checked {
  // A program's stack name leaves out the organization and project that a backend puts before it.
  const stack = environment.split("/").at(-1) ?? environment;
  const settings = withPreset(stack, withoutSecretUrls(raw));
  return refusalAsFinding(() =>
    parseConfig(identityOf(stack), settings, process.env.DOCKERNET_IMAGES),
  );
}

/** Checks that the running environment can be changed to these settings. */
export const checkAgainstState = (config: Config, state: readonly ExistingResource[]): Checked =>
  refusalAsFinding(() => fitToState(config, state));

function refusalAsFinding(validate: () => Config): Checked {
  try {
    return { config: validate() };
  } catch (error) {
    if (!RunError.isInstance(error)) throw error;
    return { wrong: wrong(error.message) };
  }
}

/**
 * Puts a valid URL in the place of each secret one. Only the program can decrypt and validate
 * those, and only it downloads.
 */
const withoutSecretUrls = (raw: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(raw).map(([name, json]) => [
      name,
      json.replaceAll(`"url":"${SECRET}"`, `"url":"https://${SECRET}"`),
    ]),
  );

/** A problem of the settings, in one or more sentences. */
export const wrong = (what: string): Finding =>
  problem("settings", what, "the settings are explained in docs/guides/environments.md");
