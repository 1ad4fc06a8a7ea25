import { Command } from "commander";
import { DISCARD_VARIABLE } from "../components/host/index.ts";
import { diskLossMessage } from "../stacks/settings/emptiedHosts.ts";
import { PROJECT } from "../toolchain/environment.ts";
import { main } from "../toolchain/main.ts";
import { askToProceed, isAtTerminal } from "./commands/terminal/confirm.ts";
import { connectionInstructions } from "./commands/terminal/directions.ts";
import {
  findingsBeforeUp,
  hasProblem,
  report,
  withoutRepeats,
} from "./commands/terminal/findings.ts";
import { containerTable } from "./commands/terminal/inspectTables.ts";
import { verifyWithProgress } from "./commands/terminal/progress.ts";
import { conclusion, labSummary, resultTable } from "./commands/terminal/results.ts";
import { carryOut, numbered } from "./commands/terminal/steps.ts";
import { printWarnings } from "./commands/terminal/warnings.ts";
import { LabError } from "./hosts/errors.ts";
import { runDoctor } from "./operate/doctor/doctor.ts";
import { planDiskLoss } from "./operate/repair/emptiedHosts.ts";
import { useBackendOf } from "./operate/state/chooseBackend.ts";
import { previewDataLoss } from "./operate/state/dataLoss.ts";
import { requireEngine } from "./operate/state/engineIdentity.ts";
import { environments } from "./operate/state/environments.ts";
import { endDrill, readJournal } from "./operate/state/journal.ts";
import { refuseDamaged } from "./operate/state/lost.ts";
import { readOutputs } from "./operate/state/outputs.ts";
import { createPulumiStack, hasStack } from "./operate/state/pulumi.ts";
import { refuseBrokenSettings } from "./operate/state/settingsFile.ts";
import { up } from "./operate/state/up.ts";
import type { CheckResult } from "./verify/checks/verify.ts";
import type { Outputs } from "./verify/declared/outputs.ts";
import { possibleBypasses } from "./verify/findings/bypasses.ts";
import { inspect } from "./verify/inspect/inspect.ts";
import { setUpFor } from "./workstation.ts";

const DEFAULT_ENVIRONMENT = "practice";

/**
 * Implements `npm start`: sets up this machine, runs `pulumi up` for an environment, and runs the
 * environment's checks.
 */
await main(async () => {
  const usage = `[ENVIRONMENT] [--verbose] [--yes], one of ${environments().join(", ")}`;
  const command = new Command("npm start --")
    .usage(usage)
    .argument("[ENVIRONMENT]", "the environment to update and verify", DEFAULT_ENVIRONMENT)
    .option("--verbose", "print every container and every check instead of a summary", false)
    .option("--yes", "do not ask before an update that deletes a practice node or a swarm", false)
    .showHelpAfterError()
    .configureOutput({ writeErr: (text) => console.error(text.trimEnd()) })
    .parse();
  const [environment] = command.processedArgs;
  const { verbose, yes } = command.opts<{ verbose: boolean; yes: boolean }>();
  if (!environments().includes(environment)) throw new LabError(`usage: npm start -- ${usage}`);
  refuseBrokenSettings(environment);
  await setUpFor(environment);
  process.chdir(PROJECT);
  await useBackendOf(environment);
  refuseDamaged(environment);
  // End any active drill first, because `lab doctor` would report the fault that the drill injected
  // as a problem of the host.
  if (readJournal(environment)) await requireEngine(environment).then(() => endDrill(environment));
  const findings = await runDoctor(environment, {}, { quick: true });
  console.log(`\n${report(findingsBeforeUp(findings))}\n`);
  if (hasProblem(findings)) return 1;
  if (!(await hasStack(environment))) await createPulumiStack(environment);
  await forgetEmptiedHosts(environment, yes);
  if (!yes) await confirmDataLoss(environment);
  const code = await up(environment);
  if (code !== 0) {
    const causes = await runDoctor(environment);
    if (hasProblem(causes)) console.log(`\n${report(withoutRepeats(causes, findings))}`);
    console.log(
      `\npulumi up failed; its errors are above. Fix them, then run npm start -- ${environment} again`,
    );
    return code;
  }
  const outputs = await readOutputs(environment);
  const results = await verifyWithProgress(outputs);
  printWarnings(await possibleBypasses(environment, outputs, results));
  return show(environment, outputs, results, verbose);
});

/** Leaves a lost quorum to `lab recover`, because the user must choose whose data goes on. */
async function forgetEmptiedHosts(environment: string, isConfirmed: boolean): Promise<void> {
  const plan = await planDiskLoss(environment);
  if (!plan) return;
  const { loss, steps } = plan;
  if (loss.etcdSurvivors) throw new LabError(diskLossMessage(environment, loss));
  console.log(numbered(steps).join("\n"));
  const losesData = loss.hosts.some(({ goneData }) => goneData.length > 0);
  if (losesData && !isConfirmed && !(await askToProceed()))
    throw new LabError(`cancelled; environment ${environment} was not updated`);
  await carryOut(steps);
}

/** An answer holds for this run only. Without a terminal, the refusal's own command accepts a loss. */
async function confirmDataLoss(environment: string): Promise<void> {
  for (;;) {
    const loss = await previewDataLoss(environment);
    if (!loss) return;
    console.log(loss.warning);
    const mayAsk = loss.acceptance === undefined || isAtTerminal();
    if (!mayAsk || !(await askToProceed()))
      throw new LabError(`cancelled; environment ${environment} was not updated`);
    if ([undefined, process.env[DISCARD_VARIABLE]].includes(loss.acceptance)) return;
    process.env[DISCARD_VARIABLE] = loss.acceptance;
  }
}

async function show(
  environment: string,
  outputs: Outputs,
  results: readonly CheckResult[],
  isVerbose: boolean,
): Promise<number> {
  const summary = isVerbose
    ? [containerTable(await inspect(environment, outputs)), resultTable(results)]
    : [labSummary(results)];
  // Skip empty sections of the printed summary: labs without containers have no container table and
  // no URLs.
  const sections = [
    ...summary,
    await connectionInstructions(outputs),
    conclusion(environment, results),
  ];
  for (const section of sections.filter((each) => each !== "")) console.log(`\n${section}`);
  return results.every(({ passed }) => passed) ? 0 : 1;
}
