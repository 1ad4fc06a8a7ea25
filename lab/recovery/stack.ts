import {
  type CommandFailure,
  ExportedState,
  errorTail,
  type RunOptions,
  run,
  type StoredResource,
} from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { type Lock, locksInError } from "./locks.ts";

// Reaches a stack only through the user's `pulumi`, and so works with every backend.

/** True if a backend's URL refers to Pulumi Cloud, whether managed or self-hosted. */
export const isCloud = (url: string): boolean => url === "" || /^https?:/.test(url);

type PulumiOptions = Pick<RunOptions, "cwd" | "env" | "input">;

async function pulumi(args: readonly string[], options: PulumiOptions = {}): Promise<string> {
  const env = { ...options.env, PULUMI_SKIP_UPDATE_CHECK: "true" };
  return run("pulumi", [...args, "--non-interactive"], { input: "", ...options, env }).catch(
    (error: CommandFailure) => {
      if (error.code === "ENOENT") throw new LabError("the program pulumi is not on the PATH");
      // The standard output may be a state with its secrets.
      const said = errorTail({ stderr: error.stderr, message: `exit code ${error.code}` });
      throw new LabError(`pulumi ${args.join(" ")} has failed:\n${said}`);
    },
  );
}

/** Returns `ORGANIZATION/PROJECT/STACK` of a stack, by default of the selected stack. */
export function fullNameOf(stack: string | undefined): Promise<string> {
  const choice = stack === undefined ? [] : ["--stack", stack];
  return pulumi(["stack", "--show-name", "--fully-qualify-stack-names", ...choice]);
}

export async function backendInUse(): Promise<string> {
  return JSON.parse(await pulumi(["whoami", "--verbose", "--json"])).url;
}

export const exportEncrypted = (stack: string): Promise<string> =>
  pulumi(["stack", "export", "--stack", stack]);

export async function exportState(stack: string): Promise<ExportedState> {
  const printed = await pulumi(["stack", "export", "--show-secrets", "--stack", stack]);
  return ExportedState.parse(JSON.parse(printed));
}

/** Replaces the resources of a state. Pulumi encrypts the secrets, and drops pending operations. */
export async function importState(
  stack: string,
  exported: ExportedState,
  resources: readonly StoredResource[],
): Promise<void> {
  const state = { ...exported, deployment: { ...exported.deployment, resources } };
  await pulumi(["stack", "import", "--stack", stack], { input: JSON.stringify(state) });
}

export const cancelRun = (stack: string): Promise<string> =>
  pulumi(["cancel", "--yes", "--stack", stack]);

const NO_RESOURCE = "urn:pulumi:none::none::none::none";

/** Reads the locks of a stack in any backend. Throws unless the backend gives a clear answer. */
export async function locksOf(
  stack: string,
  backend: string,
  options: PulumiOptions = {},
): Promise<Lock[]> {
  // No command lists the locks of a self-managed backend. This refresh asks for the lock, and then
  // fails in its preview.
  const question = isCloud(backend)
    ? ["stack", "history", "--json", "--page-size", "1"]
    : ["refresh", "--yes", "--target", NO_RESOURCE];
  const answer = await pulumi([...question, "--stack", stack], options).catch(
    (error: Error) => error,
  );
  if (typeof answer === "string") return isCloud(backend) ? runningUpdateIn(answer, backend) : [];
  const locks = locksInError(answer.message);
  if (locks.length > 0 || /no (resource|stack) named/.test(answer.message)) return locks;
  throw new LabError(`cannot tell whether a run holds the stack's lock: ${answer.message}`);
}

/** Pulumi Cloud does not say who runs an update, so its lock has no owner. */
function runningUpdateIn(history: string, backend: string): Lock[] {
  const [last] = JSON.parse(history) as { result?: string; startTime: string }[];
  return last?.result === "in-progress" ? [{ file: backend, since: new Date(last.startTime) }] : [];
}
