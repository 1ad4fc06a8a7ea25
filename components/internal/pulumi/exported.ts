import { dirname, isAbsolute } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import pRetry from "p-retry";
import { projectFileAround } from "../util/projectFile.ts";
import { run } from "../util/run.ts";
import { hasMetWrite, perRun } from "./sdk.ts";

export interface PendingOperation {
  readonly type: string;
  readonly resource: { readonly urn: string; readonly inputs?: { readonly create?: unknown } };
}

interface Deployment {
  readonly pending_operations?: readonly PendingOperation[];
  /** As in ../state/resource.ts. */
  readonly resources?: readonly unknown[];
}

const EXPORT_MS = 60_000;
const EXPORT_ATTEMPTS = 3;

/**
 * Asks the CLI for what no call of the SDK returns: pending operations, and the resources' options.
 * Only a program that the CLI has started shares the CLI's backend. Secrets stay encrypted.
 */
export const exportedDeployment = perRun(async (): Promise<Deployment | Error> => {
  const stack = `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
  const args = ["stack", "export", "--stack", stack, "--non-interactive"];
  const env = { PULUMI_SKIP_UPDATE_CHECK: "true" };
  const options = { input: "", timeoutMs: EXPORT_MS, cwd: projectFolder(), env };
  try {
    const exported = await pRetry(() => run("pulumi", args, options), {
      shouldRetry: ({ error }) => hasMetWrite(error),
      retries: EXPORT_ATTEMPTS - 1,
      minTimeout: 100,
      factor: 1,
    });
    return JSON.parse(exported).deployment ?? {};
  } catch (error) {
    return error as Error;
  }
});

/**
 * With `main` in Pulumi.yaml the program runs in another folder, where `file://.` is another backend.
 * An older language host does not name the project's folder, and the SDK then returns a placeholder.
 */
function projectFolder(): string | undefined {
  const root = pulumi.getRootDirectory();
  if (isAbsolute(root)) return root;
  const file = projectFileAround(process.cwd());
  return file && dirname(file);
}
