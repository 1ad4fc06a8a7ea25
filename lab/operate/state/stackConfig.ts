import * as z from "zod";
import { settingName } from "./settingsFile.ts";

const Values = z.record(z.string(), z.object({ value: z.string().optional() }));

/**
 * Returns the `pulumi` arguments that print a stack's settings as JSON, without decrypting secrets.
 */
export const stackConfigArguments = (environment: string): string[] => [
  "config",
  "--json",
  "--stack",
  environment,
];

/**
 * Parses the output of `pulumi config --json` into a map from each full key to its value. Secrets
 * have no value in that output, and are left out.
 */
export const valuesIn = (printed: unknown): Record<string, string> =>
  Object.fromEntries(
    Object.entries(Values.parse(printed)).flatMap(([key, { value }]) =>
      value === undefined ? [] : [[key, value]],
    ),
  );

/**
 * Parses the output of `pulumi config --json`, and returns dockernet's settings by name, without
 * the project's namespace. Settings that contain a secret are left out.
 */
export const parseStackConfig = (printed: unknown): Record<string, string> =>
  Object.fromEntries(
    Object.entries(valuesIn(printed)).flatMap(([key, value]) => {
      const name = settingName(key);
      return name === undefined ? [] : [[name, value]];
    }),
  );
