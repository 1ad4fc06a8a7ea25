import { PROJECT } from "../toolchain/environment.ts";
import { setUp } from "../toolchain/machine.ts";
import { main } from "../toolchain/main.ts";
import { VM_TOOLS } from "../toolchain/tools.ts";
import type { Result } from "./checks/verify.ts";
import { LabError } from "./cli/errors.ts";
import { verifyInSight } from "./cli/progress.ts";
import { conclusion, labSummary, resultTable } from "./cli/results.ts";
import { table } from "./cli/table.ts";
import { runDoctor } from "./doctor/doctor.ts";
import { onVms } from "./doctor/needs.ts";
import { hasProblem, report } from "./doctor/report.ts";
import { checkSettings } from "./doctor/settings.ts";
import { containerTable, inspect } from "./inspect/inspect.ts";
import { stoppedMemberSteps } from "./repair/members.ts";
import { isAcrossHosts, labsOf } from "./repair/plan.ts";
import { rebuild, runScripts } from "./repair/rebuild.ts";
import { requireEngine } from "./state/engineIdentity.ts";
import { environments } from "./state/environments.ts";
import { endDrill, readJournal } from "./state/journal.ts";
import { refuseDamaged } from "./state/lost.ts";
import { movedHosts } from "./state/movedHosts.ts";
import { type Outputs, readOutputs } from "./state/outputs.ts";
import { hasStack, makeStack, pulumi } from "./state/pulumi.ts";
import { readSettingsFile, refuseBrokenSettings } from "./state/settingsFile.ts";
import { recordedResources } from "./state/stackExport.ts";
import { startNodes } from "./state/startNodes.ts";

const DEFAULT_ENVIRONMENT = "practice";
/** Prints every container and check. */
const VERBOSE = "--verbose";

/** Sets this host up, brings an environment up, and runs its checks. */
await main(async () => {
  const words = process.argv.slice(2);
  const [environment = DEFAULT_ENVIRONMENT, ...rest] = words.filter((word) => word !== VERBOSE);
  if (rest.length > 0 || !environments().includes(environment)) {
    throw new LabError(`usage: npm start -- [ENVIRONMENT] [${VERBOSE}], one of ${environments().join(", ")}`);
  }
  refuseBrokenSettings(environment);
  await setUp(needsVms(environment) ? VM_TOOLS : []);
  process.chdir(PROJECT);
  refuseDamaged(environment);
  // The doctor would take a drill for a problem of the host.
  if (readJournal(environment)) await requireEngine(environment).then(() => endDrill(environment));
  // A refresh looks for each host at the address in the state, and a doctor for an etcd cluster that the move has stopped.
  const resources = await recordedResources({ stack: environment });
  const moved = movedHosts(environment, resources);
  if (moved.length > 0 && (await pulumi(environment, ["up"])) !== 0) return 1;
  const findings = await runDoctor(environment, {}, { quick: true });
  console.log(`\n${report(findings)}\n`);
  if (hasProblem(findings)) return 1;
  if (resources.length === 0 && !(await hasStack(environment))) await makeStack(environment);
  // The refresh also repairs what was stopped or removed by hand.
  const code = (await startNodes(environment, resources)) || (await pulumi(environment, ["up", "--refresh"]));
  if (code !== 0) {
    console.log(`\n${report(await runDoctor(environment))}`);
    return code;
  }
  const outputs = await readOutputs(environment);
  const results = await verifyInSight(outputs);
  const failed = results.filter(({ passed }) => !passed);
  const repaired = await repair(environment, failed, moved.length > 0);
  return show(environment, outputs, repaired ? await verifyInSight(outputs) : results, words.includes(VERBOSE));
});

/** Repairs what a refresh cannot see, if its cause is known; returns whether it did. */
async function repair(environment: string, failed: readonly Result[], hasMoved: boolean): Promise<boolean> {
  const ranScripts = await runScripts(environment, labsOf(failed.filter((each) => !isAcrossHosts([each]))));
  const kinds = failed.flatMap(({ check }) => (check.lab === "overlay" ? check.kind : []));
  const [stopped] = kinds.length > 0 ? await stoppedMemberSteps(environment, await readOutputs(environment)) : [];
  if (stopped) return (await stopped.repair?.()) === 0;
  // A host or a member that does not answer is no reason to remove anything.
  const losesPackets = kinds.length > 0 && kinds.every((kind) => kind === "ping" || kind === "vxlan");
  if (!hasMoved || !losesPackets) return ranScripts;
  console.log("\nThe engines look for containers at the old address: restarting them, and recreating the overlay lab.");
  return (await rebuild(environment, ["overlay"], "everything")) === 0;
}

/**
 * Whether the settings ask for virtual machines. Errors in the settings are reported later, with the doctor's findings.
 */
function needsVms(environment: string): boolean {
  const checked = checkSettings(environment, readSettingsFile(environment)?.values ?? {});
  return "config" in checked && onVms(checked.config);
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
  const sections = [...what, table(Object.entries(outputs.urls)), conclusion(environment, results)];
  for (const section of sections.filter((each) => each !== "")) console.log(`\n${section}`);
  return results.every(({ passed }) => passed) ? 0 : 1;
}
