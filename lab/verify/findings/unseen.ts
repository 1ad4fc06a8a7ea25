import { type Finding, skipped } from "../../../components/internal/index.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { EnvironmentContext, EnvironmentHost } from "./context.ts";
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

type ObjectDiagnosis = (
  context: EnvironmentContext,
  host: EnvironmentHost,
  name: string,
) => Promise<Finding[]>;

/** Applies {@link findingsOrSkipped} to every call of a function that diagnoses one object. */
export const skippingUnseen =
  (diagnose: ObjectDiagnosis): ObjectDiagnosis =>
  (context, host, name) =>
    findingsOrSkipped(host, diagnose(context, host, name));
