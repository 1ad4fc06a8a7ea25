import * as pulumi from "@pulumi/pulumi";
import { logInfo } from "../../components/lib/pulumi/log.ts";
import { connection } from "../../components/lib/pulumi/sdk.ts";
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
    // The SDK closes its connection when a step has failed.
    const hasSucceeded = code === 0 && !pulumi.log.hasErrors() && connection()?.isOpen();
    if (hasSucceeded) void logInfo(lines.join("\n"));
  });
}
