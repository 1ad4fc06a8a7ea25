import { errorTail, run, sh } from "../../../components/internal/index.ts";
import { backUpStateFiles } from "../../../toolchain/copies.ts";
import { stream } from "../../../toolchain/run.ts";
import { failWith, LabError } from "../../hosts/errors.ts";
import { isCloud } from "../../recovery/stack.ts";
import { backendUrl, organizationFix, otherOrganizations } from "./backend.ts";
import { prepareForPulumiCommand } from "./engineIdentity.ts";
import { retainGoneScripts } from "./goneScripts.ts";
import { goneHosts } from "./logins.ts";
import { adoptLogins } from "./recordedLogins.ts";
import { readSettingsFile, refuseBrokenSettings } from "./settingsFile.ts";
import { isOnEngineOf, NO_STACK, readExport, recordedResources, urnsOf } from "./stackExport.ts";

/**
 * Runs a `pulumi` command that changes an environment, shows the command's output, and returns the
 * exit code. Throws if the environment was created on a different Docker engine.
 */
export async function pulumi(
  environment: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<number> {
  refuseBrokenSettings(environment);
  await prepareForPulumiCommand(args[0] ?? "", { stack: environment });
  await forgetGoneEngines(environment, { isConfirmed: true });
  const refreshes = args[0] === "refresh" || args.includes("--refresh");
  if (refreshes) await adoptLogins(environment, "refresh");
  return pulumiOnAnyEngine(environment, args, env);
}

/**
 * True if the environment's stack exists. Also true if the state is unreadable, which the next
 * `pulumi` command reports.
 */
export async function hasStack(environment: string): Promise<boolean> {
  const output = run("pulumi", ["stack", "output", "--stack", environment, "--non-interactive"]);
  return output.then(
    () => true,
    (error) => !NO_STACK.test(errorTail(error, 3)),
  );
}

export async function createPulumiStack(environment: string): Promise<void> {
  await refuseSecondTeamStack(environment);
  await run("pulumi", ["stack", "init", environment, "--no-select", "--non-interactive"]).catch(
    failWith(`the stack ${environment} could not be created:\n`),
  );
}

/**
 * Throws if the environment uses remote hosts and another Pulumi Cloud organization already has a
 * stack of the same name. Two stacks must not manage the same hosts, even if the team's stack has
 * created nothing yet. An environment without remote hosts is local to one workstation, so each
 * colleague may have a stack of that name.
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
 * Runs `pulumi up --replace` for the given URNs, and returns the exit code. Does nothing and
 * returns 0 if `urns` is empty.
 */
export const replace = async (environment: string, urns: readonly string[]): Promise<number> =>
  urns.length === 0 ? 0 : pulumi(environment, ["up", ...urns.flatMap((urn) => ["--replace", urn])]);

/**
 * Runs a `pulumi` command like {@link pulumi}, but without checking which engine is in use. If the
 * output is not a terminal, Pulumi prints up to four lines for each resource, so only the lines of
 * changed resources are shown.
 */
export function pulumiOnAnyEngine(
  environment: string,
  [command = "", ...args]: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<number> {
  backUpStateFiles();
  const { isTTY } = process.stdout;
  const display = ["--suppress-outputs", ...(isTTY ? [] : ["--suppress-progress"])];
  const all = [command, "--yes", "--skip-preview", "--stack", environment, ...display, ...args];
  // The lab command prints the URLs and notes itself, after its checks.
  const variables = { ...env, DOCKERNET_NO_SUMMARY: "true" };
  return stream("pulumi", all, variables, isTTY ? undefined : (line) => !UNCHANGED.test(line));
}

/**
 * Matches a line of Pulumi's output for a resource that is unchanged, or whose change or refresh
 * has only started, such as `~  TYPE NAME refreshing (0s)`.
 */
const UNCHANGED =
  /^.{4}\w+:[\w/]+:\w+ \S+ +(\w+ing( original| replacement)?( \([\d.]+m?s\).*)?|refresh \([\d.]+m?s\))? *$/;

/**
 * Deletes the Docker resources of hosts marked `gone: true` directly from the Pulumi state. An
 * update cannot delete these resources, because the Docker provider always connects to the host's
 * engine first.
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
  // Require --yes before deleting resources from the Pulumi state. Pulumi's own confirmation prompt
  // comes only afterwards, so answering "no" would not bring the resources back.
  if (!isConfirmed)
    throw new LabError(`${what} must first be removed from the state; add --yes to confirm that`);
  await deleteFromState(stack, urnsOf(lost));
  console.error(`Removed ${what} from the state.`);
}

/**
 * Deletes resources and their dependents from the Pulumi state, without touching the real objects.
 */
export async function deleteFromState(environment: string, urns: readonly string[]): Promise<void> {
  backUpStateFiles();
  for (const urn of urns) {
    // The resource may already have been deleted as a dependent of an earlier URN, and
    // `pulumi state delete` fails on an unknown URN.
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
