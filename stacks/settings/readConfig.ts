import * as pulumi from "@pulumi/pulumi";
import { DEFAULT_ENGINE } from "../../components/internal/index.ts";
import { chosenOrigin } from "../../toolchain/environment.ts";
import { parseConfig, settingPaths, settingsError } from "./config.ts";
import type { StackConfig } from "./displaced.ts";
import { engineSettingProblem } from "./engineSetting.ts";
import { withPreset } from "./presets.ts";
import { changedValues, writtenSettings } from "./written.ts";

/**
 * Reads the stack's settings from the Pulumi configuration and from environment variables, and
 * validates the settings. The labs get their settings from the returned object.
 *
 * The components do not use this function. Code in components/internal/pulumi reads some Pulumi
 * configuration directly (`dockernet:probes`, the `docker:` provider settings and
 * `pulumi:disable-default-providers`), and some components also read environment variables.
 */
export function readConfig(): StackConfig {
  const identity = { project: pulumi.getProject(), stack: pulumi.getStack() };
  const prefix = `${identity.project}:`;
  const all = pulumi.runtime.allConfig();
  const engine = process.env.DOCKER_HOST || DEFAULT_ENGINE;
  const problem = engineSettingProblem(all, engine);
  if (problem !== undefined) throw new pulumi.RunError(problem);
  // `npx pulumi` has checked the file already, but the user's own Pulumi CLI has not.
  const changed = changedValues(writtenSettings(identity.stack)).map(({ problem }) => problem);
  if (changed.length > 0) throw settingsError(identity, changed);
  const raw = Object.entries(all)
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, value]) => [key.slice(prefix.length), value] as const);
  const settings = withPreset(identity.stack, Object.fromEntries(raw));
  const secret = process.env.PULUMI_CONFIG_SECRET_KEYS?.includes(`"${prefix}`) === true;
  const config = parseConfig(identity, settings, chosenOrigin(), engine);
  return {
    ...config,
    secret,
    continueFrom: process.env.DOCKERNET_CONTINUE_FROM,
    given: settingPaths(Object.fromEntries(raw)),
  };
}

/**
 * True if the Pulumi CLI is set to suppress the stack's outputs, as `npx pulumi` does. A program
 * cannot see the CLI's flag `--suppress-outputs`.
 */
export const cliHidesOutputs = (): boolean =>
  /^(true|1)$/i.test(process.env.PULUMI_OPTION_SUPPRESS_OUTPUTS ?? "");

/** False if the `lab` command has started the run, which prints a summary of its own. */
export const wantsSummary = (): boolean => process.env.DOCKERNET_NO_SUMMARY !== "true";
