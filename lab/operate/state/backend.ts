import * as z from "zod";
import { run, sh } from "../../../components/internal/index.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { failWith } from "../../hosts/errors.ts";

/** The time limit of a `pulumi` command that only queries the state backend. */
export const BACKEND_TIMEOUT_MS = 60_000;

/** Runs a `pulumi` command that prints JSON. If the command fails, the error starts with `failure`. */
export async function askBackend(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  failure: string,
): Promise<unknown> {
  const options = { cwd: PROJECT, env, timeoutMs: BACKEND_TIMEOUT_MS };
  const asked = run("pulumi", [...args, "--non-interactive"], options);
  return JSON.parse(await asked.catch(failWith(`${failure}:\n`)));
}

/**
 * Returns the URL of the backend where Pulumi keeps states; `env` overrides this process's
 * environment. For a login to Pulumi Cloud the CLI gives the URL of the web console, or an empty
 * string if it cannot derive that URL.
 */
export async function backendUrl(env: NodeJS.ProcessEnv = {}): Promise<string> {
  const { PULUMI_BACKEND_URL: given } = { ...process.env, ...env };
  if (given) return given;
  const args = ["whoami", "--verbose", "--json"];
  const whoami = await askBackend(args, env, "cannot determine Pulumi's backend");
  return (whoami as { url: string }).url;
}

const Stacks = z.array(z.object({ name: z.string() }));

export async function stackNames(env: NodeJS.ProcessEnv, failure: string): Promise<string[]> {
  const listed = await askBackend(["stack", "ls", "--json"], env, failure);
  return Stacks.parse(listed).map(({ name }) => name);
}

/**
 * Returns the organizations on Pulumi Cloud that have a stack for this environment, except the
 * user's default organization, which is where a stack name without an organization points.
 */
export async function otherOrganizations(
  environment: string,
  env: NodeJS.ProcessEnv = {},
): Promise<string[]> {
  const names = await stackNames(env, "the stacks on Pulumi Cloud could not be listed");
  return names
    .filter((name) => name.endsWith(`/${environment}`))
    .map((name) => name.slice(0, name.indexOf("/")));
}

/**
 * Returns advice on how to switch to another Pulumi Cloud organization that has a stack of the same
 * name (see {@link otherOrganizations}).
 */
export function organizationFix(organizations: readonly string[]): string {
  const commands = organizations.map((name) => sh`npx pulumi org set-default ${name}`);
  const choices = commands.join(" or ");
  return `another organization has a stack of this name; to use that stack, run ${choices}`;
}
