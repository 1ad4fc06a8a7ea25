import { RunError } from "@pulumi/pulumi/errors.js";
import { type Finding, problem, type StoredResource } from "../../../components/internal/index.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { fitToState } from "../../../stacks/settings/fitToState.ts";
import { withPreset } from "../../../stacks/settings/presets.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { identityOf } from "../../verify/declared/ours.ts";
import { SECRET } from "./settingsFile.ts";

/** Either the validated settings, or a finding with the error that `pulumi preview` would print. */
type Checked = { config: Config } | { wrong: Finding };

/** Validates an environment's settings, and fills in the defaults. */
export function checkSettings(environment: string, raw: Readonly<Record<string, string>>): Checked {
  // Inside a Pulumi program, the stack name has no `organization/project/` prefix, so strip the
  // prefix.
  const stack = environment.split("/").at(-1) ?? environment;
  const settings = withPreset(stack, withoutSecretUrls(raw));
  const engine = process.env.DOCKER_HOST || undefined;
  return refusalAsFinding(() =>
    parseConfig(identityOf(stack), settings, process.env.DOCKERNET_IMAGES, engine),
  );
}

/** Checks that an environment with the given Pulumi state can be updated to the new settings. */
export const checkAgainstState = (config: Config, state: readonly StoredResource[]): Checked =>
  refusalAsFinding(() => fitToState(config, state));

function refusalAsFinding(validate: () => Config): Checked {
  try {
    return { config: validate() };
  } catch (error) {
    if (!RunError.isInstance(error)) throw error;
    return { wrong: invalidSettingsFinding(error.message) };
  }
}

/**
 * Replaces each secret URL in the settings with a valid placeholder URL, so that validation passes.
 * Only the Pulumi program decrypts, validates and downloads secret URLs.
 */
const withoutSecretUrls = (raw: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(raw).map(([name, json]) => [
      name,
      json.replaceAll(`"url":"${SECRET}"`, `"url":"https://${SECRET}"`),
    ]),
  );

export const invalidSettingsFinding = (what: string): Finding =>
  problem("settings", what, "the settings are explained in docs/guides/environments.md");
