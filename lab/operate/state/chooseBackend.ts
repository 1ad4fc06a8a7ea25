// A user with a login has two backends: the login's and the checkout's. A stack is in the login's
// backend, unless only the checkout has a stack of that name. PULUMI_BACKEND_URL overrides this,
// and is always set if there is no login.
import { errorTail, run, TimeoutError } from "../../../components/lib/util/run.ts";
import { enter, PROJECT } from "../../../toolchain/environment.ts";
import {
  backendFolder,
  CHECKOUT_BACKEND,
  CHECKOUT_URL,
  filesIn,
  stacksFolder,
} from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import { sh } from "../../hosts/shell.ts";
import { BACKEND_TIMEOUT_MS, backendUrl } from "./backend.ts";
import { lookAtState } from "./copies.ts";
import { isOtherProject, projectIn } from "./environments.ts";
import { NO_STACK } from "./stackExport.ts";

const CHECKOUT_VARIABLE = sh`PULUMI_BACKEND_URL=${CHECKOUT_URL}`;

/** Makes this process and its children use the backend that has an environment's state. */
export async function useBackendOf(environment: string): Promise<void> {
  if (process.env.PULUMI_BACKEND_URL || !(await isInCheckout(environment, PROJECT))) return;
  process.env.PULUMI_BACKEND_URL = CHECKOUT_URL;
  // Adds the checkout's passphrase.
  await enter();
}

/** Returns the stacks in the checkout's backend, of the project that Pulumi finds from `cwd`. */
export function checkoutStacks(cwd: string): string[] {
  const project = projectIn(cwd);
  if (project === undefined) return [];
  const files = filesIn(stacksFolder(CHECKOUT_BACKEND, project));
  return files.flatMap((file) => /^(.+)\.json(\.gz|\.zst)?$/.exec(file)?.[1] ?? []);
}

/**
 * True if a logged-in user's stack is in the checkout's backend. Throws if that depends on a login
 * that fails.
 */
export async function isInCheckout(stack: string, cwd: string): Promise<boolean> {
  // A file backend's only organization is "organization". A name with another one is on Pulumi
  // Cloud.
  const name = stack.replace(/^organization\/([^/]+\/)?/, "");
  if (!checkoutStacks(cwd).includes(name)) return false;
  if (!(await loginHasStack(name, cwd))) {
    console.error(
      `note: the state of ${name} is in ${CHECKOUT_BACKEND}, not in the backend of your Pulumi login`,
    );
    return true;
  }
  if (isOtherProject(cwd) || lookAtState(CHECKOUT_BACKEND, name).kind === "missing") return false;
  // The user may have logged in to the checkout's own folder.
  if (backendFolder(await backendUrl()) === CHECKOUT_BACKEND) return true;
  console.error(
    `warning: using the stack ${name} of your Pulumi login, but this checkout also has a state of ${name}. ` +
      `If the checkout's state is outdated, remove it: ${CHECKOUT_VARIABLE} ${sh`npx pulumi stack rm ${name} --force --preserve-config`}`,
  );
  return false;
}

/**
 * True if a command without a stack's name is for the checkout. Pulumi keeps one selected stack for
 * each backend.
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
 * The login's selected stack has priority, so it would hide a stack that the user now selects in
 * the checkout.
 */
export async function unselectInLogin(cwd: string): Promise<void> {
  await run("pulumi", ["stack", "unselect", "--non-interactive"], { cwd });
}

async function loginHasStack(name: string, cwd: string): Promise<boolean> {
  try {
    return (await findStack(name, cwd)) !== undefined;
  } catch (error) {
    // The CLI also fails on a damaged state, which lab recover must be able to reach.
    const folder =
      error instanceof TimeoutError
        ? undefined
        : await backendUrl().then(backendFolder, () => undefined);
    if (folder !== undefined && lookAtState(folder, name).kind === "damaged") return true;
    throw loginFailed(name, error);
  }
}

/**
 * Returns the name of this stack, or of the selected stack; undefined if the backend has no such
 * stack.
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
    `cannot tell whether your Pulumi login has the stack ${name}, which is also in this checkout:\n${errorTail(error, 3)}\n` +
      `Log in again (npx pulumi login), or use the checkout's stack: export ${CHECKOUT_VARIABLE}`,
  );
