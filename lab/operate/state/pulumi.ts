import { errorTail, run } from "../../../components/lib/util/run.ts";
import { keepCopies } from "../../../toolchain/copies.ts";
import { stream } from "../../../toolchain/run.ts";
import { LabError } from "../../hosts/errors.ts";
import { sh } from "../../hosts/shell.ts";
import { backendUrl, isCloud, organizationFix, otherOrganizations } from "./backend.ts";
import { prepareFor } from "./engineIdentity.ts";
import { retainGoneScripts } from "./goneScripts.ts";
import { goneHosts } from "./logins.ts";
import { adoptLogins } from "./recordedLogins.ts";
import { readSettingsFile, refuseBrokenSettings } from "./settingsFile.ts";
import { isOnEngineOf, NO_STACK, readExport, recordedResources, urnsOf } from "./stackExport.ts";

/**
 * Runs a `pulumi` command that changes an environment, on this terminal; returns its exit code.
 * Refuses to run on an engine other than the environment's.
 */
export async function pulumi(
  environment: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<number> {
  refuseBrokenSettings(environment);
  await prepareFor(args[0] ?? "", { stack: environment });
  await forgetGoneEngines(environment, { isConfirmed: true });
  const refreshes = args[0] === "refresh" || args.includes("--refresh");
  if (refreshes) await adoptLogins(environment, "refresh");
  return pulumiAnywhere(
    environment,
    args[0] === "up" && !refreshes ? [...args, "--exclude", MISSING_STEPS] : args,
    env,
  );
}

/**
 * An update without a refresh only prepares hosts for one with it, so a container that is gone must
 * not fail it.
 */
export const MISSING_STEPS = "**:Container$command:local:Command::*-missing";

/** Whether there is a stack, readable or not: the next command reports an unreadable state. */
export async function hasStack(environment: string): Promise<boolean> {
  const output = run("pulumi", ["stack", "output", "--stack", environment, "--non-interactive"]);
  return output.then(
    () => true,
    (error) => !NO_STACK.test(errorTail(error, 3)),
  );
}

export async function makeStack(environment: string): Promise<void> {
  await refuseSecondTeamStack(environment);
  await run("pulumi", ["stack", "init", environment, "--no-select", "--non-interactive"]).catch(
    (error) => {
      throw new LabError(`the stack ${environment} could not be created:\n${errorTail(error, 3)}`);
    },
  );
}

/**
 * Two stacks must not manage the same hosts, even if the team's stack has no objects on them yet.
 * An environment without hosts of its own belongs to one workstation, so each colleague may have a
 * stack of that name.
 */
async function refuseSecondTeamStack(environment: string): Promise<void> {
  const namesOwner = environment.includes("/");
  if (namesOwner || readSettingsFile(environment)?.values.hosts === undefined) return;
  if (!isCloud(await backendUrl())) return;
  const organizations = await otherOrganizations(environment);
  if (organizations.length === 0) return;
  throw new LabError(
    `the stack ${environment} was not created: ${organizationFix(organizations)}. ` +
      `For a separate stack, run ${sh`npx pulumi stack init ${environment}`}`,
  );
}

/**
 * Runs an update that also replaces these resources, unless there are none; returns its exit code.
 */
export const replace = async (environment: string, urns: readonly string[]): Promise<number> =>
  urns.length === 0 ? 0 : pulumi(environment, ["up", ...urns.flatMap((urn) => ["--replace", urn])]);

/**
 * Same as {@link pulumi}, on any engine. A terminal shows resources in place. Elsewhere each would
 * be up to four lines, so only those are printed that have changed.
 */
export function pulumiAnywhere(
  environment: string,
  [command = "", ...args]: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<number> {
  keepCopies();
  const { isTTY } = process.stdout;
  const display = ["--suppress-outputs", ...(isTTY ? [] : ["--suppress-progress"])];
  const all = [command, "--yes", "--skip-preview", "--stack", environment, ...display, ...args];
  return stream("pulumi", all, env, isTTY ? undefined : (line) => !UNCHANGED.test(line));
}

/**
 * A line for a resource that is the same, or whose change or refresh has only begun:
 * `~  TYPE NAME refreshing (0s)`.
 */
const UNCHANGED =
  /^.{4}\w+:[\w/]+:\w+ \S+ +(\w+ing( original| replacement)?( \([\d.]+m?s\).*)?|refresh \([\d.]+m?s\))? *$/;

/**
 * The Docker provider connects to its engine before it does anything, so no program can delete what
 * was on a host that is gone.
 */
export async function forgetGoneEngines(
  stack: string,
  { isConfirmed }: { isConfirmed: boolean },
): Promise<void> {
  const gone = goneHosts(stack.split("/").at(-1) ?? stack);
  if (gone.length === 0) return;
  const resources = await recordedResources({ stack });
  if (isConfirmed) await retainGoneScripts(stack, gone, resources);
  const lost = resources.filter((resource) => gone.some((host) => isOnEngineOf(host, resource)));
  if (lost.length === 0) return;
  const what = `the Docker resources on ${gone.join(" and ")} (gone: true)`;
  // Pulumi asks only later, and a "no" would not undo this.
  if (!isConfirmed)
    throw new LabError(`${what} must first be removed from the state; add --yes to confirm that`);
  await forget(stack, urnsOf(lost));
  console.error(`Removed ${what} from the state.`);
}

/** Deletes resources and their dependents from the state, without looking at the actual objects. */
export async function forget(environment: string, urns: readonly string[]): Promise<void> {
  keepCopies();
  for (const urn of urns) {
    // It may have been deleted with a previous one, and Pulumi rejects unknown resources.
    const { resources } = await readExport(environment);
    if (!resources.some((each) => each.urn === urn)) continue;
    await run("pulumi", [
      "state",
      "delete",
      urn,
      "--target-dependents",
      "--yes",
      "--stack",
      environment,
    ]);
  }
}
