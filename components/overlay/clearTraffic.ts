import * as pulumi from "@pulumi/pulumi";
import { configSetCommand } from "../internal/pulumi/commandLines.ts";

// Anybody on the path between two public addresses can read an overlay that is not encrypted. Only a
// person can accept that, in one setting for the whole stack.

export const acceptsClearTraffic = (): boolean =>
  new pulumi.Config("dockernet").getBoolean("acceptClearTraffic") ?? false;

/** Returns an error message that offers `choices`, and the setting as the last choice. */
export const clearTrafficProblem = (problem: string, choices: readonly string[]): string =>
  [
    `${problem}. Choose a way:`,
    ...choices.map((choice) => `  - ${choice}`),
    `  - Accept readable traffic: ${configSetCommand("dockernet:acceptClearTraffic", "true")}`,
  ].join("\n");
