// A user who is logged in to Pulumi has two state backends: the backend of the login, and the file
// backend inside this checkout. Commands use the login's backend, unless only the checkout has a
// stack of the given name. PULUMI_BACKEND_URL overrides the choice, and is always set if the user
// is not logged in.
import { errorTail, run, sh, TimeoutError } from "../../../components/internal/index.ts";
import { loadShellEnvironment, PROJECT } from "../../../toolchain/environment.ts";
import {
  backendFolder,
  CHECKOUT_BACKEND,
  CHECKOUT_URL,
  filesIn,
  stacksFolder,
} from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import { BACKEND_TIMEOUT_MS, backendUrl } from "./backend.ts";
import { inspectStateFile } from "./copies.ts";
import { isOtherProject, projectIn } from "./environments.ts";
import { NO_STACK } from "./stackExport.ts";

const CHECKOUT_VARIABLE = sh`PULUMI_BACKEND_URL=${CHECKOUT_URL}`;

/** Makes this process and its children use the backend that has an environment's state. */
export async function useBackendOf(environment: string): Promise<void> {
  if (process.env.PULUMI_BACKEND_URL || !(await isInCheckout(environment, PROJECT))) return;
  process.env.PULUMI_BACKEND_URL = CHECKOUT_URL;
  // Load the environment variables again, so that they include the Pulumi passphrase for the file
  // backend in this checkout.
  await loadShellEnvironment();
}

/**
 * Lists the stacks in the checkout's backend that belong to the Pulumi project found from `cwd`.
 */
export function checkoutStacks(cwd: string): string[] {
  const project = projectIn(cwd);
  if (project === undefined) return [];
  const files = filesIn(stacksFolder(CHECKOUT_BACKEND, project));
  return files.flatMap((file) => /^(.+)\.json(\.gz|\.zst)?$/.exec(file)?.[1] ?? []);
}

/**
 * True if a logged-in user's stack is in the checkout's backend rather than in the login's backend.
 * Throws if the answer depends on the login's backend and that backend cannot be queried.
 */
export async function isInCheckout(stack: string, cwd: string): Promise<boolean> {
  // A file backend has only one organization, named "organization". A stack name with any other
  // organization refers to Pulumi Cloud, and matches no stack in the checkout.
  const name = stack.replace(/^organization\/([^/]+\/)?/, "");
  if (!checkoutStacks(cwd).includes(name)) return false;
  if (!(await loginHasStack(name, cwd))) {
    console.error(
      `note: the state of ${name} is in ${CHECKOUT_BACKEND}, not in the backend ` +
        "of your Pulumi login",
    );
    return true;
  }
  if (isOtherProject(cwd) || inspectStateFile(CHECKOUT_BACKEND, name).kind === "missing")
    return false;
  // If `pulumi login` points at this checkout's file backend, the stack has only one state, so no
  // warning about a second state is needed.
  if (backendFolder(await backendUrl()) === CHECKOUT_BACKEND) return true;
  const removeStack = sh`npx pulumi stack rm ${name} --force --preserve-config`;
  console.error(
    `warning: using the stack ${name} of your Pulumi login, but this checkout ` +
      `also has a state of ${name}. If the checkout's state is outdated, ` +
      `remove it: ${CHECKOUT_VARIABLE} ${removeStack}`,
  );
  return false;
}

/**
 * True if a `pulumi` command that names no stack should use the checkout's backend. Pulumi keeps
 * one selected stack for each backend, and a selection in the login's backend has priority.
 */
export async function isSelectedInCheckout(cwd: string): Promise<boolean> {
  const selected = await findStack(undefined, cwd, { PULUMI_BACKEND_URL: CHECKOUT_URL });
  if (selected === undefined) return false;
  const selectedInLogin = await findStack(undefined, cwd).catch((error) => {
    throw loginFailed(selected, error);
  });
  return selectedInLogin === undefined && isInCheckout(selected, cwd);
}

/**
 * Clears the selected stack in the backend of the user's Pulumi login. That selection has priority,
 * so it would hide the stack that the user is about to select in the checkout's backend.
 */
export async function unselectInLogin(cwd: string): Promise<void> {
  await run("pulumi", ["stack", "unselect", "--non-interactive"], { cwd });
}

async function loginHasStack(name: string, cwd: string): Promise<boolean> {
  try {
    return (await findStack(name, cwd)) !== undefined;
  } catch (error) {
    // Pulumi also fails if the stack's state file is damaged. Count such a stack as existing, so
    // that `lab recover` can repair the state.
    const folder =
      error instanceof TimeoutError
        ? undefined
        : await backendUrl().then(backendFolder, () => undefined);
    if (folder !== undefined && inspectStateFile(folder, name).kind === "damaged") return true;
    throw loginFailed(name, error);
  }
}

/**
 * Looks up the named stack, or the selected stack if `name` is undefined, and returns the stack's
 * name. Returns undefined if the backend has no such stack.
 */
async function findStack(
  name: string | undefined,
  cwd: string,
  env: NodeJS.ProcessEnv = {},
): Promise<string | undefined> {
  const selection = name === undefined ? [] : ["--stack", name];
  const args = ["stack", "--show-name", ...selection, "--non-interactive"];
  return run("pulumi", args, { cwd, env, timeoutMs: BACKEND_TIMEOUT_MS }).catch((error) => {
    if (NO_STACK.test(errorTail(error, 3))) return undefined;
    throw error;
  });
}

const loginFailed = (name: string, error: unknown): LabError =>
  new LabError(
    `cannot tell whether your Pulumi login has the stack ${name}, which is also ` +
      `in this checkout:\n${errorTail(error, 3)}\n` +
      "Log in again (npx pulumi login), or use the checkout's stack: " +
      `export ${CHECKOUT_VARIABLE}`,
  );
