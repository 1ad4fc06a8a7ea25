import { PROJECT } from "../toolchain/environment.ts";
import { main } from "../toolchain/main.ts";
import type { Result } from "./checks/verify.ts";
import { agreed, isAtTerminal } from "./cli/confirm.ts";
import { LabError } from "./cli/errors.ts";
import { verifyInSight } from "./cli/progress.ts";
import { conclusion, labSummary, resultTable } from "./cli/results.ts";
import { runDoctor } from "./doctor/doctor.ts";
import { findingsBeforeUp, hasProblem, report, withoutRepeats } from "./doctor/report.ts";
import { directions } from "./inspect/directions.ts";
import { containerTable, inspect } from "./inspect/inspect.ts";
import { useBackendOf } from "./state/chooseBackend.ts";
import { dataLossWarning } from "./state/dataLoss.ts";
import { requireEngine } from "./state/engineIdentity.ts";
import { environments } from "./state/environments.ts";
import { endDrill, readJournal } from "./state/journal.ts";
import { refuseDamaged } from "./state/lost.ts";
import { type Outputs, readOutputs } from "./state/outputs.ts";
import { hasStack, makeStack } from "./state/pulumi.ts";
import { refuseBrokenSettings } from "./state/settingsFile.ts";
import { up } from "./state/up.ts";
import { setUpFor } from "./workstation.ts";

const DEFAULT_ENVIRONMENT = "practice";
/** Prints every container and check. */
const VERBOSE = "--verbose";
/** Deletes data without asking. */
const YES = "--yes";

/** Sets this host up, brings an environment up, and runs its checks. */
await main(async () => {
  const words = process.argv.slice(2);
  const [environment = DEFAULT_ENVIRONMENT, ...rest] = words.filter((word) => word !== VERBOSE && word !== YES);
  if (rest.length > 0 || !environments().includes(environment)) {
    throw new LabError(`usage: npm start -- [ENVIRONMENT] [${VERBOSE}] [${YES}], one of ${environments().join(", ")}`);
  }
  refuseBrokenSettings(environment);
  await setUpFor(environment);
  process.chdir(PROJECT);
  await useBackendOf(environment);
  refuseDamaged(environment);
  // The doctor would take a drill for a problem of the host.
  if (readJournal(environment)) await requireEngine(environment).then(() => endDrill(environment));
  const findings = await runDoctor(environment, {}, { quick: true });
  console.log(`\n${report(findingsBeforeUp(findings))}\n`);
  if (hasProblem(findings)) return 1;
  if (!(await hasStack(environment))) await makeStack(environment);
  if (isAtTerminal() && !words.includes(YES)) await confirmDataLoss(environment);
  const code = await up(environment);
  if (code !== 0) {
    const causes = await runDoctor(environment);
    if (hasProblem(causes)) console.log(`\n${report(withoutRepeats(causes, findings))}`);
    console.log(`\npulumi up failed; its errors are above. Fix them, then run npm start -- ${environment} again`);
    return code;
  }
  const outputs = await readOutputs(environment);
  return show(environment, outputs, await verifyInSight(outputs), words.includes(VERBOSE));
});

async function confirmDataLoss(environment: string): Promise<void> {
  const warning = await dataLossWarning(environment);
  if (warning === undefined) return;
  console.log(warning);
  if (!(await agreed())) throw new LabError(`cancelled; environment ${environment} was not updated`);
}

async function show(
  environment: string,
  outputs: Outputs,
  results: readonly Result[],
  isVerbose: boolean,
): Promise<number> {
  const what = isVerbose
    ? [containerTable(await inspect(environment, outputs)), resultTable(results)]
    : [labSummary(results)];
  // Labs without containers have no container table and no URLs.
  const sections = [...what, await directions(outputs), conclusion(environment, results)];
  for (const section of sections.filter((each) => each !== "")) console.log(`\n${section}`);
  return results.every(({ passed }) => passed) ? 0 : 1;
}
