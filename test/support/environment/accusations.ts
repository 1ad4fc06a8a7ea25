import pMap from "p-map";
import { distinctFindings, type Finding } from "../../../components/internal/util/finding.ts";
import { hostOf } from "../../../components/internal/util/nodeId.ts";
import type { Outputs } from "../../../lab/verify/declared/outputs.ts";
import {
  contextOf,
  type EnvironmentContext,
  environmentHost,
} from "../../../lab/verify/findings/context.ts";
import { causesOf } from "../../../lab/verify/findings/failedCheck.ts";
import { memberFaults } from "../../../lab/verify/findings/host.ts";
import { objectFaults } from "../../../lab/verify/findings/object.ts";
import { portFaults } from "../../../lab/verify/findings/port.ts";
import type { Check } from "../../../stacks/checks/kinds.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";

/** The maximum number of objects or checks that are diagnosed in parallel. */
const AT_ONCE = 4;

/**
 * Returns every distinct fault that `lab explain` would report in an environment: the faults of
 * each object, and the causes found for each of `checks`, even for a check that passes.
 */
export async function reportedFaults(
  environment: string,
  outputs: Outputs,
  checks: readonly Check[] = oneOfEachKind(outputs.checks),
): Promise<Finding[]> {
  const context = contextOf(environment, outputs);
  const nodes = outputs.topology.nodes.filter(
    ({ kind, in: within }) => kind === "host" || within !== undefined,
  );
  const faults = await pMap(nodes, (node) => faultsOf(context, node), { concurrency: AT_ONCE });
  const causes = await pMap(checks, (check) => causesOf(context, check), { concurrency: AT_ONCE });
  return distinctFindings([...faults.flat(), ...causes.flat()]);
}

function faultsOf(
  context: EnvironmentContext,
  { id, kind, name, facts }: TopologyNode,
): Promise<Finding[]> {
  const on = hostOf(id);
  if (kind === "port") return portFaults(context, environmentHost(context, on), Number(facts.port));
  return kind === "member"
    ? memberFaults(context, environmentHost(context, on))
    : objectFaults(context, { kind, name, on });
}

/**
 * Picks one check of each kind per lab, because `lab explain` diagnoses all checks of one kind in
 * the same way.
 */
const oneOfEachKind = (checks: readonly Check[]): Check[] => [
  ...new Map(checks.map((check) => [`${check.lab} ${check.kind}`, check])).values(),
];

/** Returns the names of the containers, namespaces and networks that a check refers to. */
export function namesIn(check: Check): string[] {
  const names: string[] = [];
  JSON.stringify(check, (field, value) => {
    if (
      ["container", "namespace", "network", "of", "gateway"].includes(field) &&
      typeof value === "string"
    )
      names.push(value);
    return value;
  });
  return names;
}
