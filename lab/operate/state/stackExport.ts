import { readFileSync } from "node:fs";
import * as z from "zod";
import {
  ExportedState,
  errorTail,
  nameOf,
  run,
  type StoredResource,
} from "../../../components/internal/index.ts";
import { HostAccess } from "../../../stacks/settings/access.ts";
import { lastOutputs } from "../../../stacks/settings/lastOutputs.ts";
import { backendFolder, stateFile } from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import { refuseDamaged } from "./lost.ts";

/**
 * True if a provider has created the resource. False for components and Pulumi's built-in
 * resources.
 */
export const isCreatedByProvider = ({ id, type }: Pick<StoredResource, "id" | "type">): boolean =>
  id !== undefined && !type.startsWith("pulumi:");

export const urnsOf = (resources: readonly Pick<StoredResource, "urn">[]): string[] =>
  resources.map(({ urn }) => urn);

/** The parts of an exported Pulumi state that the `lab` command reads. */
export interface Deployment {
  readonly resources: readonly StoredResource[];
  /** The operations that a killed Pulumi run started but never finished, such as `creating web`. */
  readonly pending: readonly string[];
  /**
   * How the state's secrets are encrypted, such as `passphrase`. Undefined before the first update.
   */
  readonly secretsProvider: string | undefined;
  /**
   * The state's salt, against which a passphrase can be verified. Undefined if the state's secrets
   * are not encrypted with a passphrase.
   */
  readonly encryptionSalt?: string | undefined;
}

/** Returns the `pulumi` arguments that print a stack's state, without decrypting secrets. */
export function stackExportArguments(stack: string | undefined, cwd?: string): string[] {
  const args = ["stack", "export"];
  if (stack !== undefined) args.push("--stack", stack);
  if (cwd !== undefined) args.push("--cwd", cwd);
  return args;
}

/**
 * Parses the output of `pulumi stack export`. Returns undefined if the stack has no deployment, and
 * throws a ZodError if the JSON is not a stack export.
 */
export function parseExport(printed: unknown): Deployment | undefined {
  const { deployment } = ExportedState.parse(printed);
  if (!deployment) return undefined;
  const { resources, pending_operations: pending, secrets_providers: secrets } = deployment;
  return {
    resources: resources ?? [],
    pending: (pending ?? []).map(({ type, resource }) => `${type} ${nameOf(resource)}`),
    secretsProvider: secrets?.type,
    encryptionSalt: secrets?.state?.salt,
  };
}

/** Reads a stack's state with `pulumi stack export`, from the backend that this process uses. */
export async function readExport(environment: string): Promise<Deployment> {
  const text = await run("pulumi", [...stackExportArguments(environment), "--non-interactive"]);
  return (
    parseExport(JSON.parse(text)) ?? { resources: [], pending: [], secretsProvider: undefined }
  );
}

/**
 * Identifies the stack that a `pulumi` command acts on. If `stack` is undefined, Pulumi uses the
 * currently selected stack.
 */
export interface StackOptions {
  readonly stack: string | undefined;
  readonly cwd?: string | undefined;
}

/**
 * Matches Pulumi's error for a stack that does not exist, or for a command that names no stack
 * while no stack is selected.
 */
export const NO_STACK = /no stack (named|selected)/;

/**
 * Returns the resources in a stack's Pulumi state, or an empty list if the stack does not exist.
 */
export async function recordedResources({
  stack,
  cwd,
}: StackOptions): Promise<readonly StoredResource[]> {
  const inFile = cwd === undefined && stack !== undefined ? fileResources(stack) : undefined;
  if (inFile) return inFile;
  const args = [...stackExportArguments(stack, cwd), "--non-interactive"];
  const text = await run("pulumi", args).catch((error) => {
    const reason = errorTail(error, 3);
    if (NO_STACK.test(reason)) return "{}";
    if (stack !== undefined) refuseDamaged(stack);
    throw new LabError(
      `the state of ${stack ?? "the selected stack"} could not be read:\n${reason}`,
    );
  });
  return parseExport(JSON.parse(text))?.resources ?? [];
}

/**
 * Reads a stack's resources straight from the state file, which avoids starting the Pulumi CLI.
 * Returns undefined if the backend is not a file backend or the file cannot be parsed.
 */
export function fileResources(
  stack: string,
  backendUrl = process.env.PULUMI_BACKEND_URL,
): readonly StoredResource[] | undefined {
  const backend = backendFolder(backendUrl ?? "");
  if (backend === undefined || stack.includes("/")) return undefined;
  try {
    const { checkpoint } = JSON.parse(readFileSync(stateFile(backend, stack), "utf8"));
    return parseExport({ deployment: checkpoint?.latest })?.resources ?? [];
  } catch {
    // The state file is compressed, damaged or missing, so the caller must use the Pulumi CLI.
    return undefined;
  }
}

/**
 * Returns the hosts recorded by the previous update, by name. Empty if the environment is not up.
 */
export function hostsIn(
  resources: readonly StoredResource[],
): Readonly<Record<string, HostAccess>> {
  return z.record(z.string(), HostAccess).safeParse(lastOutputs(resources)?.hosts).data ?? {};
}

/**
 * Returns the remote host on whose engine a Docker resource exists, by reading the name of the
 * resource's provider. Returns undefined for a resource on the local engine.
 */
export const engineHostOf = ({ provider = "" }: StoredResource): string | undefined =>
  /RemoteEngine\$pulumi:providers:docker::(.+?)::/.exec(provider)?.[1];

export const isOnEngineOf = (host: string, resource: StoredResource): boolean =>
  engineHostOf(resource) === host;
