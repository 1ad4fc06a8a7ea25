import pMap from "p-map";
import { hostOf } from "../../../components/lib/util/nodeId.ts";
import { distinct, type Finding } from "../../../lab/hosts/finding.ts";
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

/** Number of objects that are explained in parallel. */
const AT_ONCE = 4;

/**
 * All faults that `lab explain` reports, each once: for every object of an environment, and as the
 * cause of these checks, whether they fail or not.
 */
export async function accusations(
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
  return distinct([...faults.flat(), ...causes.flat()]);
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

/** One check of each kind for each lab: causes of a kind are found the same way. */
const oneOfEachKind = (checks: readonly Check[]): Check[] => [
  ...new Map(checks.map((check) => [`${check.lab} ${check.kind}`, check])).values(),
];

/** The names in a check. */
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
