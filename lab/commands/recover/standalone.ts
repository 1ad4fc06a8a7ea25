import { Command, Option } from "commander";
import { errorTail, isProgrammingError, sh } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { planRecovery, type RecoveryPlan, type RecoveryRequest } from "../../recovery/plan.ts";
import { answerTo, askToProceed, isAtTerminal } from "../terminal/confirm.ts";
import { outliveReader } from "../terminal/pipe.ts";
import { carryOut, numbered } from "../terminal/steps.ts";

interface Options extends RecoveryRequest {
  readonly yes?: true;
  readonly dryRun?: true;
  readonly withoutWitness?: readonly string[];
}

const repeated = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];

export const standaloneRecover = (): Command =>
  new Command("recover")
    .summary("forget a lost host, clean up after a killed run, or mend etcd")
    .description(
      "Prepares a stack of this Pulumi project for the next pulumi up. Without a flag, removes what " +
        "a killed run has left: its lock, its pending operations, and the containers that it was " +
        "creating. Records the scripts that have finished on their hosts. Also compacts a full etcd, and " +
        "replaces a member whose data differs from the majority's. Shows the plan, asks, and first saves a copy of the state. Never removes a volume. " +
        "Exit codes: 0 done, 1 the plan was not carried out or etcd needs your attention, 2 refused or failed.",
    )
    .option("-s, --stack <name>", "stack to recover; by default the selected stack")
    .option(
      "--lost <host>",
      "forget what was on this host, by its name or former address; may be repeated",
      repeated,
    )
    .option(
      "--without-witness <host>",
      "confirm a host of --lost whose loss no other host can confirm; may be repeated",
      repeated,
    )
    .option(
      "--unrecorded",
      "after a lost state, remove the stack's Compose containers that the state lacks",
    )
    .option(
      "--host <destination>",
      "a host for --unrecorded, such as admin@node1; may be repeated",
      repeated,
    )
    .option(
      "--project-name <name>",
      "a Compose project of this stack, for --unrecorded; may be repeated",
      repeated,
    )
    .option("-y, --yes", "carry out the plan without asking")
    .addOption(new Option("--dry-run", "show the plan only").conflicts("yes"))
    .action(async (options: Options) => {
      refuseStrayOptions(options);
      outliveReader();
      process.exitCode = await run(options);
    });

function refuseStrayOptions({
  host,
  projectName,
  unrecorded,
  lost,
  withoutWitness,
}: Options): void {
  if (host && !unrecorded)
    throw new LabError("--host belongs to --unrecorded. For a lost host, use --lost");
  if (projectName && !unrecorded) throw new LabError("--project-name belongs to --unrecorded");
  const stray = withoutWitness?.find((each) => !lost?.includes(each));
  if (stray !== undefined) throw new LabError(`--without-witness ${stray} needs --lost ${stray}`);
}

async function run(options: Options): Promise<number> {
  const plan = await planRecovery(options);
  const { stack, backend, steps, advice } = plan;
  const heading = `Stack ${stack} in ${backend}`;
  if (steps.length === 0) {
    const summary = advice.length === 0 ? "nothing to recover" : "nothing that recover can mend";
    console.log([`${heading}: ${summary}`, ...advice].join("\n"));
    return plan.needsPerson ? 1 : 0;
  }
  console.log([`${heading}, plan:`, ...numbered(steps), ...advice].join("\n"));
  if (options.dryRun || !(await isConfirmed(plan, options))) return 1;

  await plan.refuseIfOutdated();
  await carryOut(steps).catch((error) => {
    if (isProgrammingError(error) || error instanceof LabError) throw error;
    throw new LabError(`${errorTail(error, 3)}\nFix that, and run recover again`);
  });
  if (plan.cancelsRun) return run(options);
  const next = options.lost
    ? "Give the stack the new machine's address and host key, and run"
    : "Now run";
  console.log(["\nDone.", ...advice, `${next}: ${sh`pulumi up --stack ${stack}`}`].join("\n"));
  return plan.needsPerson ? 1 : 0;
}

async function isConfirmed(plan: RecoveryPlan, options: Options): Promise<boolean> {
  if (plan.cancelsRun) return isRunConfirmedDead(plan.stack);
  const doubtful = plan.unwitnessed.filter((host) => !options.withoutWitness?.includes(host));
  if (doubtful.length > 0) return areConfirmedLost(doubtful);
  return options.yes ?? askToProceed();
}

async function isRunConfirmedDead(stack: string): Promise<boolean> {
  if (isAtTerminal()) return askToProceed("Has the run with the lock ended?");
  const cancel = sh`pulumi cancel --yes --stack ${stack}`;
  console.log(
    `Nothing changed. If you know that the run with the lock has ended, first run: ${cancel}`,
  );
  return false;
}

async function areConfirmedLost(hosts: readonly string[]): Promise<boolean> {
  if (!isAtTerminal()) {
    const flags = hosts.map((host) => sh`--without-witness ${host}`).join(" ");
    console.log(
      `Nothing changed, because nothing proves the loss of ${hosts.join(", ")}. ` +
        `Check your own connection. If you know of the loss, add: ${flags}`,
    );
    return false;
  }
  for (const host of hosts) {
    const question = `Nothing proves the loss of ${host}. To carry out the plan, type that name:`;
    if ((await answerTo(question)) !== host) return false;
  }
  return true;
}
