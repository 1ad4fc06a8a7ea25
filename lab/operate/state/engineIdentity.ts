import {
  assignments,
  DEFAULT_ENGINE,
  errorTail,
  type Finding,
  isStepOf,
  problem,
  readScript,
  run,
  type StoredResource,
  scriptRunOf,
  sh,
} from "../../../components/internal/index.ts";
import { renameProblem } from "../../../stacks/settings/renamed.ts";
import { backendFolder } from "../../../toolchain/fileBackend.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { LabError } from "../../hosts/errors.ts";
import { engineAnswers } from "../../hosts/sessions.ts";
import { isCloud } from "../../recovery/stack.ts";
import { environmentOwnerMark, identityOf } from "../../verify/declared/ours.ts";
import { backendUrl, organizationFix, otherOrganizations } from "./backend.ts";
import { endDrill } from "./journal.ts";
import { labelledObjects, needsNoEngineHere } from "./labelled.ts";
import { checkoutFix, stateProblem } from "./lost.ts";
import { DESTROY, UPDATE } from "./pulumiArguments.ts";
import { isCreatedByProvider, recordedResources, type StackOptions } from "./stackExport.ts";

const SCRIPT = new URL("../../../components/host/identity/identity.sh", import.meta.url);

/**
 * Maps each exit code of identity.sh, which compares the Docker engine with the one in the Pulumi
 * state, to the id of the finding to report.
 */
const REFUSALS = { 1: "other-engine", 3: "no-engine", 4: "failing-engine" } as const;

/**
 * True if a finding reports a wrong or failing engine, a renamed stack, or a second Pulumi state
 * for the same environment. False for an engine that does not respond.
 */
export const isEngineOrStateMismatch = ({ id }: Finding): boolean =>
  id !== "no-engine" && [...Object.values(REFUSALS), "renamed", "other-state"].includes(id);

/**
 * How much to verify before a `pulumi` command. `same_engine` only checks that the Docker engine is
 * the one recorded in the Pulumi state. `check`, used before an update, also detects a renamed
 * stack, or objects that another Pulumi state created for the same environment.
 */
export type IdentityCheck = "check" | "same_engine";

/**
 * Returns the resource that records which Docker engine an environment was created on (see
 * EngineIdentity). Returns undefined if the environment has nothing on the workstation's engine.
 */
export const engineRecord = (resources: readonly StoredResource[]): StoredResource | undefined =>
  resources.find((each) => isStepOf("EngineIdentity", each));

/**
 * Compares the workstation's engine with the engine recorded in the environment's Pulumi state.
 * Returns a finding for a mismatch, or undefined if nothing is wrong.
 */
export async function engineProblem(
  environment: string,
  resources: readonly StoredResource[],
  question: IdentityCheck = "same_engine",
  env: NodeJS.ProcessEnv = {},
): Promise<Finding | undefined> {
  if (question === "check" && !resources.some(isCreatedByProvider)) {
    return secondStateIfVisible(environment, env);
  }
  const renamed = question === "check" && renameProblem(identityOf(environment), resources);
  if (renamed) return problem("renamed", renamed.what, renamed.fix);
  const step = engineRecord(resources);
  const known = step && scriptRunOf(step).output;
  if (known === undefined) return undefined;
  const OWNER = environmentOwnerMark(environment);
  const ADDRESS = env.DOCKER_HOST || process.env.DOCKER_HOST || DEFAULT_ENGINE;
  const input = `set -eu\n${assignments({ OWNER, ADDRESS })}\n${readScript(SCRIPT)}\ncheck_same_engine\n`;
  return run("sh", ["-s"], { env: { ...env, PULUMI_COMMAND_STDOUT: known }, input }).then(
    () => undefined,
    (error) => {
      const id = REFUSALS[error.code as keyof typeof REFUSALS];
      if (id === undefined)
        throw new LabError(
          `the engine could not be compared with the state: ${errorTail(error, 3)}`,
        );
      const lines = errorTail(error).split("\n");
      // The error message of identity.sh starts with "environment ". Skip the earlier lines, which
      // are warnings from the docker command.
      const [what = "", fix] = lines.slice(
        lines.findLastIndex((line) => line.startsWith("environment ")),
      );
      return problem(id, what, fix);
    },
  );
}

/**
 * Returns a finding if the environment's containers or networks exist although the current Pulumi
 * state is empty. Another state must have created those objects, so an update would create
 * everything twice. Returns undefined if no such objects exist.
 */
export async function secondState(
  environment: string,
  env: NodeJS.ProcessEnv = {},
): Promise<Finding | undefined> {
  // Ignore unreachable hosts: an update cannot create duplicates on a host that does not respond.
  const { ids } = await labelledObjects(environment);
  if (ids.length === 0) return undefined;
  const what = stateProblem(environment, { kind: "missing" }, ids.length);
  return problem("other-state", what, await otherStateFix(environment, ids, env));
}

/**
 * Returns a finding if another Pulumi state has created the environment's objects. Unlike
 * {@link secondState}, returns undefined instead of throwing if the environment needs the
 * workstation's engine and that engine does not respond.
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
  // Suggest `lab recover` only for a file backend, because no other backend has state copies to
  // restore.
  if (folder !== undefined)
    return `${otherBackend}, or restore a lost state: ${sh`npx lab recover ${environment}`}`;
  if (!isCloud(url))
    return `${otherBackend}. If the state is lost, run ${sh`npx lab sweep ${environment}`}`;
  const organizations = await otherOrganizations(environment, env);
  if (organizations.length > 0) return organizationFix(organizations);
  return (
    "if the stack is in a colleague's personal account, have it transferred to " +
    "your organization, then run npx pulumi org set-default ORGANIZATION. " +
    `Otherwise ${otherBackend}`
  );
}

export const errorFromFinding = ({ what, fix }: Finding): LabError =>
  new LabError(fix === undefined ? what : `${what}: ${fix}`);

/**
 * Throws if the environment was created on another Docker engine, or if the engine fails requests.
 */
export async function requireEngine(environment: string): Promise<void> {
  const found = await engineProblem(environment, await recordedResources({ stack: environment }));
  if (found && isEngineOrStateMismatch(found)) throw errorFromFinding(found);
}

/**
 * Runs before a `pulumi` command. Throws if the command would change objects that belong to another
 * engine or another state, or would replace the objects of a renamed stack. Destroying a renamed
 * stack is allowed, since that removes only recorded objects. Also undoes a running drill before an
 * update or a destroy.
 */
export async function prepareForPulumiCommand(
  command: string,
  options: StackOptions,
): Promise<void> {
  const resources = await recordedResources(options);
  const selected = ["--cwd", options.cwd ?? ".", "stack", "--show-name", "--non-interactive"];
  const environment =
    options.stack?.split("/").at(-1) ??
    resources[0]?.urn.replace(/^urn:pulumi:|::.*/g, "") ??
    (await runOrUndefined("pulumi", selected));
  // If no stack is named or selected, Pulumi prompts for a stack, so there is nothing to check yet.
  if (environment === undefined) return;
  const updates = UPDATE.has(command);
  const found = await engineProblem(environment, resources, updates ? "check" : "same_engine");
  if (found) throw errorFromFinding(found);
  if (updates || DESTROY.has(command)) await endDrill(environment);
}
