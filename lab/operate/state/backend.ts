import * as z from "zod";
import { errorTail, run, sh } from "../../../components/internal/index.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { LabError } from "../../hosts/errors.ts";

/** The time limit of a `pulumi` command that only queries the state backend. */
export const BACKEND_TIMEOUT_MS = 60_000;

/**
 * Returns the URL of the backend where Pulumi keeps states; `env` overrides this process's
 * environment. For a login to Pulumi Cloud the CLI gives the URL of the web console, or an empty
 * string if it cannot derive that URL.
 */
export async function backendUrl(env: NodeJS.ProcessEnv = {}): Promise<string> {
  const { PULUMI_BACKEND_URL: given } = { ...process.env, ...env };
  if (given) return given;
  const options = { cwd: PROJECT, env, timeoutMs: BACKEND_TIMEOUT_MS };
  const asked = run("pulumi", ["whoami", "--verbose", "--json", "--non-interactive"], options);
  const whoami = await asked.catch((error) => {
    throw new LabError(`cannot determine Pulumi's backend:\n${errorTail(error, 3)}`);
  });
  return (JSON.parse(whoami) as { url: string }).url;
}

const Stacks = z.array(z.object({ name: z.string() }));

/**
 * Returns the organizations on Pulumi Cloud that have a stack for this environment, except the
 * user's default organization, which is where a stack name without an organization points.
 */
export async function otherOrganizations(
  environment: string,
  env: NodeJS.ProcessEnv = {},
): Promise<string[]> {
  const options = { cwd: PROJECT, env, timeoutMs: BACKEND_TIMEOUT_MS };
  const listed = await run("pulumi", ["stack", "ls", "--json", "--non-interactive"], options).catch(
    (error) => {
      throw new LabError(`the stacks on Pulumi Cloud could not be listed:\n${errorTail(error, 3)}`);
    },
  );
  const names = Stacks.parse(JSON.parse(listed)).map(({ name }) => name);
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
