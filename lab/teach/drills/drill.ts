import {
  distinctFindings,
  errorTail,
  type Finding,
  readScript,
} from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { beginJournal, refuseRunning, runLocked, undoDrill } from "../../operate/state/journal.ts";
import { selectChecks } from "../../verify/checks/select.ts";
import { type CheckResult, verify } from "../../verify/checks/verify.ts";
import { isPracticeNode } from "../../verify/declared/outputs.ts";
import { type EnvironmentContext, environmentHost } from "../../verify/findings/context.ts";
import { causesOf } from "../../verify/findings/failedCheck.ts";
import type { FaultScripts } from "./breaks.ts";
import { DRILLS, type Drill } from "./catalogue.ts";
import { nodeNamed } from "./objects.ts";

const FUNCTIONS = readScript(new URL("undo.sh", import.meta.url));

export const drillsOf = ({ outputs }: EnvironmentContext): Drill[] =>
  DRILLS.filter(({ lab }) => outputs.checks.some((check) => check.lab === lab));

/**
 * Returns a drill's apply and undo scripts, ready to run, with the functions of undo.sh prepended.
 */
export async function faultScriptsOf(
  context: EnvironmentContext,
  { breaks }: Pick<Drill, "breaks">,
): Promise<FaultScripts> {
  const { on, apply, undo } = await breaks(context);
  return { on, apply: `${FUNCTIONS}\n${apply}`, undo: `${FUNCTIONS}\n${undo}` };
}

/**
 * Starts a drill by injecting its fault into a healthy lab. If the fault does not make the expected
 * check fail, undoes the fault and throws.
 */
export async function injectDrillFault(
  context: EnvironmentContext,
  drill: Drill,
  onOwnHosts: boolean,
): Promise<void> {
  const { environment } = context;
  const { name, lab, symptom, shows } = drill;
  refuseRunning(environment);
  const { on, apply, undo } = await faultScriptsOf(context, drill);
  const isUsersHost = on !== undefined && !isPracticeNode(context.outputs.topology, on);
  if (isUsersHost && !onOwnHosts)
    throw new LabError(`this drill changes your host ${on}; allow that with --yes-on-my-hosts`);
  if ((await runAndListFailedChecks(context, lab)).length > 0)
    throw new LabError(`the lab ${lab} is already broken; run npx lab recover ${environment}`);
  beginJournal(environment, {
    drill: name,
    symptom,
    node: nodeNamed(context, shows.at).id,
    hints: 0,
    on,
    undo,
  });
  try {
    await runLocked(environmentHost(context, on).session, apply);
    if ((await runAndListFailedChecks(context, shows.check)).length === 0)
      throw new Error("the drill's fault has no effect on this host");
  } catch (error) {
    await undoDrill(environment);
    throw new LabError(`the drill ${name} did not start: ${errorTail(error, 1)}`);
  }
}

/**
 * Runs the checks that `which` selects, by lab name or check id, and returns the results of the
 * failed checks.
 */
export const runAndListFailedChecks = async (
  { outputs }: EnvironmentContext,
  which: string,
): Promise<CheckResult[]> =>
  (await verify({ ...outputs, checks: selectChecks(outputs.checks, [which]) })).filter(
    ({ passed }) => !passed,
  );

/** Diagnoses the check that a drill breaks, and returns the findings that explain the failure. */
export async function diagnoseDrill(
  context: EnvironmentContext,
  { shows }: Drill,
): Promise<Finding[]> {
  const found = await Promise.all(
    selectChecks(context.outputs.checks, [shows.check]).map((check) => causesOf(context, check)),
  );
  return distinctFindings(found.flat()).filter(({ level }) => level === "problem");
}
