import { type Finding, withHostInFixes } from "../../../components/internal/index.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import type { CheckResult } from "../checks/verify.ts";
import type { Outputs } from "../declared/outputs.ts";
import { contextOf } from "./context.ts";
import { undeclaredFindingsOn } from "./undeclared.ts";
import { findingsOrSkipped } from "./unseen.ts";

/**
 * Returns the undeclared containers and links that may lead around a `blocked` check. Such a check
 * tries only the target's own addresses, so it misses a port forwarder on the target's network.
 */
export async function possibleBypasses(
  environment: string,
  outputs: Outputs,
  results: readonly CheckResult[],
): Promise<Finding[]> {
  const passing = results.filter(({ passed }) => passed);
  if (!passing.some(({ check }) => check.kind === "reach" && check.expect === "blocked")) return [];
  const findOn = async (host: ObservedHost): Promise<Finding[]> => {
    const findings = await undeclaredFindingsOn(environment, outputs.topology, host);
    return withHostInFixes(host.on, findings);
  };
  const { hosts } = contextOf(environment, outputs);
  return (await Promise.all(hosts.map((host) => findingsOrSkipped(host, findOn(host))))).flat();
}
