import { type Finding, skipped } from "../../../components/internal/index.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { EnvironmentHost } from "./context.ts";
import { hostFaults } from "./host.ts";

/**
 * Awaits the findings of a diagnosis on a host. If the host cannot be inspected, returns a
 * "skipped" finding with the reason, so that the failure is mistaken neither for a problem nor for
 * a clean result.
 */
export const findingsOrSkipped = (
  host: EnvironmentHost,
  findings: Promise<Finding[]>,
): Promise<Finding[]> =>
  findings.catch(async (error) => {
    if (!(error instanceof ProbeError)) throw error;
    const causes = await hostFaults(host);
    return causes.length > 0 ? causes : [skipped("unseen", `on ${host.name}, ${error.message}`)];
  });
