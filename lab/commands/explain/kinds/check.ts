import type { Check } from "../../../../stacks/checks/kinds.ts";
import { hostSessions } from "../../../hosts/sshSessions.ts";
import { kindOf } from "../../../verify/checks/kinds.ts";
import { checkTimeoutSec, probe } from "../../../verify/checks/probe.ts";
import type { EnvironmentContext } from "../../../verify/findings/context.ts";
import { causesOf } from "../../../verify/findings/failedCheck.ts";
import { diagnoseCheck } from "../../../verify/findings/traffic.ts";
import { labelled } from "../../terminal/table.ts";
import { needsRootRows } from "../diagnosis.ts";
import type { Finder } from "../finder.ts";
import { type Explanation, explanation, faultRows, mergeExplanations } from "../format.ts";

/**
 * Finds the check whose id is `name`, or else all checks whose row number, such as 8.3, is `name`.
 */
export const findCheck: Finder = async (context, _, name) => {
  const { checks } = context.outputs;
  const exact = checks.filter(({ id }) => id === name);
  const found = exact.length > 0 ? exact : checks.filter(({ row }) => row === name);
  return found.length === 0 ? undefined : { name, explain: () => explainChecks(context, found) };
};

/**
 * Runs and explains each check. If there are several checks, a check that passes is shown without
 * the "method" row, which says how the check works.
 */
async function explainChecks(
  context: EnvironmentContext,
  checks: readonly Check[],
): Promise<Explanation> {
  const explanations: Explanation[] = [];
  for (const check of checks)
    explanations.push(await explainCheck(context, check, checks.length > 1));
  return mergeExplanations(explanations);
}

async function explainCheck(
  context: EnvironmentContext,
  check: Check,
  short: boolean,
): Promise<Explanation> {
  const { hosts } = context.outputs;
  const probed = diagnoseCheck(context, check);
  const [{ passed, actual }, found] = await Promise.all([
    probe(check, hostSessions(hosts), checkTimeoutSec(hosts)),
    probed,
  ]);
  const head = `${check.id} (row ${check.row}, lab ${check.lab}): ${check.title}`;
  const { how, mayBe } = kindOf(check);
  if (passed) {
    const rows = short ? [] : [["method", how]];
    // Although the check passed, report any faults that the probes of `lab explain` found. The
    // check's own packets may be too small to trigger a fault such as a wrong MTU.
    const more = found.faults.length > 0 ? [...found.rows, ...faultRows(found.faults)] : [];
    return explanation(
      found.faults,
      head,
      labelled([...rows, ["result", `passed: ${actual}`], ...more]),
    );
  }
  const causes = await causesOf(context, check, probed);
  const noCause = found.paths.length > 0 ? "not the network, since probes arrive" : "unknown";
  const causeRows = causes.length > 0 ? faultRows(causes, "cause") : [["cause", noCause]];
  const rows = [
    ["method", how],
    ["result", `FAILED: ${actual}`],
    ["possible causes", mayBe],
    ...found.rows,
    ...causeRows,
    ...(await needsRootRows(context)),
  ];
  const result = explanation(causes, head, labelled(rows));
  return { ...result, code: result.code > 0 ? result.code : 1 };
}
