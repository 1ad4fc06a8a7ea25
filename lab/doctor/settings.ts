import { RunError } from "@pulumi/pulumi/errors.js";
import { type Config, parseConfig } from "../../stacks/settings/config.ts";
import { withPreset } from "../../stacks/settings/presets.ts";
import { type Finding, problem } from "../observe/finding.ts";
import { identityOf } from "../state/environments.ts";

/** Returns the settings with their defaults, or the error that a preview would print. */
export function checkSettings(
  environment: string,
  raw: Readonly<Record<string, string>>,
): { config: Config } | { wrong: Finding } {
  try {
    // A program's stack name leaves out the organization and project that a backend puts before it.
    const stack = environment.split("/").at(-1) ?? environment;
    return { config: parseConfig(identityOf(stack), withPreset(stack, raw), process.env.DOCKERNET_IMAGES) };
  } catch (error) {
    if (!RunError.isInstance(error)) throw error;
    return { wrong: wrong(error.message) };
  }
}

/** A problem of the settings, in one or more sentences. */
export const wrong = (what: string): Finding =>
  problem("settings", what, "the settings are explained in docs/settings.md");
