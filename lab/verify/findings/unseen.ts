import { type Finding, skipped } from "../../hosts/finding.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { EnvironmentHost } from "./context.ts";
import { hostFaults } from "./host.ts";

/**
 * A rule's findings. If observation fails, returns the reason as skipped, never as a problem or an
 * empty list.
 */
export const judged = (host: EnvironmentHost, findings: Promise<Finding[]>): Promise<Finding[]> =>
  findings.catch(async (error) => {
    if (!(error instanceof ProbeError)) throw error;
    const causes = await hostFaults(host);
    return causes.length > 0 ? causes : [skipped("unseen", `on ${host.name}, ${error.message}`)];
  });
