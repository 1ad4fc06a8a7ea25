import { unframed } from "../../../components/host-script/frame.ts";
import { assignments, readScript } from "../../../components/host-script/scriptText.ts";
import { DEFAULT_ENGINE } from "../../../components/lib/util/dockerNames.ts";
import { errorTail, run } from "../../../components/lib/util/run.ts";
import { renameProblem } from "../../../stacks/settings/renamed.ts";
import { backendFolder } from "../../../toolchain/fileBackend.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { LabError } from "../../hosts/errors.ts";
import { type Finding, problem } from "../../hosts/finding.ts";
import { engineAnswers } from "../../hosts/sessions.ts";
import { sh } from "../../hosts/shell.ts";
import { identityOf, markOf } from "../../verify/declared/ours.ts";
import { backendUrl, isCloud, organizationFix, otherOrganizations } from "./backend.ts";
import { endDrill } from "./journal.ts";
import { labelledObjects, needsNoEngineHere } from "./labelled.ts";
import { checkoutFix, stateProblem } from "./lost.ts";
import { isMade, type Resource, recordedResources, type StackOptions } from "./stackExport.ts";

const SCRIPT = new URL("../../../components/engine-identity/identity.sh", import.meta.url);

/** What the script refuses, by its exit code. */
const REFUSALS = { 1: "other-engine", 3: "no-engine", 4: "failing-engine" } as const;

/**
 * Whether a finding says that what is on this engine is not the environment's, or not by its name.
 */
export const isMisplaced = ({ id }: Finding): boolean =>
  id !== "no-engine" && [...Object.values(REFUSALS), "renamed", "other-state"].includes(id);

/** What is checked: before an `up` also whether the stack was renamed. */
export type IdentityCheck = "check" | "same_engine";

/**
 * Returns the resource that records the engine of an environment (see EngineIdentity); none if
 * nothing is on an engine.
 */
export const engineRecord = (resources: readonly Resource[]): Resource | undefined =>
  resources.find(({ urn }) => urn.includes("EngineIdentity$command:"));

/** Compares an environment's state with this host's engine; undefined if nothing is wrong. */
export async function engineProblem(
  environment: string,
  resources: readonly Resource[],
  question: IdentityCheck = "same_engine",
  env: NodeJS.ProcessEnv = {},
): Promise<Finding | undefined> {
  if (question === "check" && !resources.some(isMade)) {
    return secondStateIfVisible(environment, env);
  }
  const renamed = question === "check" && renameProblem(identityOf(environment), resources);
  if (renamed) return problem("renamed", renamed.what, renamed.fix);
  const printed = engineRecord(resources)?.outputs?.stdout;
  if (typeof printed !== "string") return undefined;
  const OWNER = markOf(environment);
  const known = unframed(printed) ?? printed;
  const ADDRESS = env.DOCKER_HOST || process.env.DOCKER_HOST || DEFAULT_ENGINE;
  const input = `set -eu\n${assignments({ OWNER, ADDRESS })}\n${readScript(SCRIPT)}\nsame_engine\n`;
  return run("sh", ["-s"], { env: { ...env, PULUMI_COMMAND_STDOUT: known }, input }).then(
    () => undefined,
    (error) => {
      const id = REFUSALS[error.code as keyof typeof REFUSALS];
      if (id === undefined)
        throw new LabError(
          `the engine could not be compared with the state: ${errorTail(error, 3)}`,
        );
      const said = errorTail(error).split("\n");
      // Before them are warnings of the docker command.
      const [what = "", fix] = said.slice(
        said.findLastIndex((line) => line.startsWith("environment ")),
      );
      return problem(id, what, fix);
    },
  );
}

/**
 * Refuses to begin a state while another one has made objects of the environment: everything would
 * exist twice. Undefined if there are none.
 */
export async function secondState(
  environment: string,
  env: NodeJS.ProcessEnv = {},
): Promise<Finding | undefined> {
  // Nothing can be created on a host that does not answer.
  const { ids } = await labelledObjects(environment);
  if (ids.length === 0) return undefined;
  const what = stateProblem(environment, { kind: "missing" }, ids.length);
  return problem("other-state", what, await otherStateFix(environment, ids, env));
}

/**
 * Like {@link secondState}, but undefined if the environment needs this host's engine and the
 * engine does not answer.
 */
export async function secondStateIfVisible(
  environment: string,
  env: NodeJS.ProcessEnv = {},
): Promise<Finding | undefined> {
  const isVisible = needsNoEngineHere(environment) || (await engineAnswers());
  return isVisible ? secondState(environment, env) : undefined;
}

async function otherStateFix(
  environment: string,
  ids: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<string> {
  const url = await backendUrl(env);
  const folder = backendFolder(url);
  const inCheckout = checkoutFix(folder, environment, ids);
  if (inCheckout !== undefined) return inCheckout;
  const otherBackend = "use the backend that has its state (npx pulumi login, or logout)";
  // Only a file backend has copies that lab recover can restore.
  if (folder !== undefined)
    return `${otherBackend}, or restore a lost state: ${sh`npx lab recover ${environment}`}`;
  if (!isCloud(url))
    return `${otherBackend}. If the state is lost, run ${sh`npx lab sweep ${environment}`}`;
  const organizations = await otherOrganizations(environment, env);
  if (organizations.length > 0) return organizationFix(organizations);
  return (
    "if the stack is in a colleague's personal account, have it transferred to your organization, then run " +
    `npx pulumi org set-default ORGANIZATION. Otherwise ${otherBackend}`
  );
}

export const refused = ({ what, fix }: Finding): LabError =>
  new LabError(fix === undefined ? what : `${what}: ${fix}`);

/** Refuses to look at an environment that is on another engine, or on one that fails requests. */
export async function requireEngine(environment: string): Promise<void> {
  const found = await engineProblem(environment, await recordedResources({ stack: environment }));
  if (found && isMisplaced(found)) throw refused(found);
}

/** Commands that run the program. */
const UPDATES = ["up", "update", "watch"];
const DESTROYS = ["destroy", "down", "dn"];

/**
 * Refuses a `pulumi` command that would change objects of another engine or another state, or
 * replace those of a renamed stack. A destroy after a rename removes what the state knows.
 */
export async function prepareFor(command: string, options: StackOptions): Promise<void> {
  const resources = await recordedResources(options);
  const selected = ["--cwd", options.cwd ?? ".", "stack", "--show-name", "--non-interactive"];
  const environment =
    options.stack?.split("/").at(-1) ??
    resources[0]?.urn.replace(/^urn:pulumi:|::.*/g, "") ??
    (await runOrUndefined("pulumi", selected));
  // Without a stack Pulumi asks for one.
  if (environment === undefined) return;
  const updates = UPDATES.includes(command);
  const found = await engineProblem(environment, resources, updates ? "check" : "same_engine");
  if (found) throw refused(found);
  if (updates || DESTROYS.includes(command)) await endDrill(environment);
}
