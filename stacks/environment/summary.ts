import * as pulumi from "@pulumi/pulumi";
import { connection, logInfo, recordedState } from "../../components/forLabs.ts";
import type { StoredResource } from "../../components/internal/index.ts";
import { lastOutputs, stackOutputs } from "../settings/lastOutputs.ts";
import { cliHidesOutputs, wantsSummary } from "../settings/readConfig.ts";
import { differsFromRecorded, overviewOf } from "../topology/overview.ts";
import type { Outputs } from "./buildLabs.ts";

/** How Pulumi shows the stack's outputs in this run. */
export interface Display {
  readonly isPreview: boolean;
  /** True if the Pulumi CLI prints no outputs at all. */
  readonly isHidden: boolean;
  /** The setting `shortOutputs`. */
  readonly isShort: boolean;
}

type Summarized = Pick<Outputs, "urls" | "notes" | "topology">;

/** Logs the run's summary when the preview or the update has succeeded. */
export async function showSummary(outputs: Summarized, isShort: boolean): Promise<void> {
  if (!wantsSummary()) return;
  const display = { isPreview: pulumi.runtime.isDryRun(), isHidden: cliHidesOutputs(), isShort };
  const lines = summaryOf(outputs, await recordedState(), display);
  if (lines.length === 0) return;
  process.once("beforeExit", (code) => {
    // The SDK closes its connection when a step has failed.
    const hasSucceeded = code === 0 && !pulumi.log.hasErrors() && connection()?.isOpen();
    if (hasSucceeded) void logInfo(lines.join("\n"));
  });
}

/**
 * Returns what Pulumi's own display does not tell. In a preview, that is the new topology. In an
 * update, that is the URLs and notes that the printed outputs lack.
 */
export function summaryOf(
  { urls, notes = [], topology }: Summarized,
  state: readonly Pick<StoredResource, "type" | "outputs">[],
  { isPreview, isHidden, isShort }: Display,
): string[] {
  const lines: string[] = [];
  if (isPreview) {
    // A failed first update records a topology that was never built.
    const built = stackOutputs(state) && lastOutputs(state)?.topology;
    if (differsFromRecorded(topology, built)) lines.push(...overviewOf(topology));
    return lines;
  }
  if (isHidden) lines.push(...Object.entries(urls).map(([name, url]) => `${name}: ${url}`));
  if (isHidden || isShort) lines.push(...notes);
  return lines;
}
