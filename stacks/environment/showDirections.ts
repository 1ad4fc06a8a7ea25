import * as pulumi from "@pulumi/pulumi";
import type { Directions } from "./directions.ts";

/**
 * Logs the services' URLs and notes at the end of a successful update. This is needed when the
 * Pulumi CLI is set to suppress the stack's outputs.
 */
export function showDirections({ urls, notes = [] }: Directions): void {
  const lines = Object.entries(urls)
    .map(([name, url]) => `${name}: ${url}`)
    .concat(notes);
  if (lines.length === 0 || pulumi.runtime.isDryRun()) return;
  process.once("beforeExit", (code) => {
    if (code === 0) void pulumi.log.info(lines.join("\n"));
  });
}
