import * as z from "zod";
import { settingName } from "./settingsFile.ts";

const Values = z.record(z.string(), z.object({ value: z.string().optional() }));

/**
 * Returns the arguments of the `pulumi` command that prints the settings of a stack; secrets stay
 * encrypted.
 */
export const configOf = (environment: string): string[] => [
  "config",
  "--json",
  "--stack",
  environment,
];

/**
 * Reads all settings, strings by their whole name, from the JSON that this command printed; a
 * secret has no value there.
 */
export const valuesIn = (printed: unknown): Record<string, string> =>
  Object.fromEntries(
    Object.entries(Values.parse(printed)).flatMap(([key, { value }]) =>
      value === undefined ? [] : [[key, value]],
    ),
  );

/**
 * Reads this project's settings from that JSON, by the name without the project's; those with a
 * secret are left out.
 */
export const parseStackConfig = (printed: unknown): Record<string, string> =>
  Object.fromEntries(
    Object.entries(valuesIn(printed)).flatMap(([key, value]) => {
      const name = settingName(key);
      return name === undefined ? [] : [[name, value]];
    }),
  );
