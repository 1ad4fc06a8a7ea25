import { type Finding, skipped } from "../observe/finding.ts";
import { ProbeError } from "../observe/probeError.ts";
import type { EnvironmentHost } from "./context.ts";
import { hostFaults } from "./host.ts";

/** The findings of a rule, or why what it needs could not be observed. That is never a problem, and never nothing. */
export const judged = (host: EnvironmentHost, findings: Promise<Finding[]>): Promise<Finding[]> =>
  findings.catch(async (error) => {
    if (!(error instanceof ProbeError)) throw error;
    const causes = await hostFaults(host);
    return causes.length > 0 ? causes : [skipped("unseen", `on ${host.name}, ${error.message}`)];
  });
