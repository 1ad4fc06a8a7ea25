import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { CHECKOUT_DATA_FOLDER, PROJECT, PROJECT_NAME } from "./environment.ts";
import { accountHome } from "./home.ts";

export const CHECKOUT_BACKEND = join(CHECKOUT_DATA_FOLDER, "state");
/**
 * The URL of the checkout's Pulumi backend. The encoding must match commands/environment.sh, which
 * supplies the checkout's passphrase only for exactly this URL.
 */
export const CHECKOUT_URL = `file://${CHECKOUT_BACKEND.replace(/[% #?\\]/g, encodeURIComponent)}`;

/**
 * Returns the folder in which a Pulumi file backend keeps a project's state files. See
 * pkg/backend/diy/store.go in Pulumi's source.
 */
export const stacksFolder = (backend: string, project = PROJECT_NAME): string =>
  join(backend, ".pulumi", "stacks", project);
export const stateFile = (backend: string, stack: string): string =>
  join(stacksFolder(backend), `${stack}.json`);
/**
 * Returns the folder of a stack's lock files, one for each Pulumi run. See pkg/backend/diy/lock.go
 * in Pulumi's source.
 */
export const locksFolder = (backend: string, stack: string): string =>
  join(backend, ".pulumi", "locks", "organization", PROJECT_NAME, stack);

/**
 * Returns the folder of a Pulumi backend with a file:// URL, or undefined for any other backend.
 */
export function backendFolder(url: string): string | undefined {
  if (!url.startsWith("file://")) return undefined;
  const path = decoded(url.slice("file://".length).replace(/[?#].*$/s, ""));
  return resolve(PROJECT, path.replace(/^~(?=\/|$)/, accountHome()));
}

function decoded(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    // The file backend's URL has invalid percent-encoding, so keep the path as written. Pulumi
    // rejects such a URL too.
    return path;
  }
}

/**
 * Returns the folder for backup copies of the Pulumi state, next to the checkout's backend
 * (.dockernet/state, as set by commands/environment.sh). Returns undefined for any other backend,
 * whose operator is responsible for backups.
 */
export const copiesFolder = (backend: string): string | undefined =>
  backend.endsWith("/.dockernet/state") ? join(backend, "..", "copies") : undefined;

/** A summary of a Pulumi checkpoint, the file that holds a stack's state. */
export interface Checkpoint {
  readonly file: string;
  /** The time at which the checkpoint file was last written. */
  readonly time: Date;
  readonly resources: number;
}

/**
 * Reads a Pulumi checkpoint file. If the content is invalid, throws an error such as "it is empty",
 * which the caller prints after the file's name.
 */
export function readCheckpoint(file: string): Checkpoint {
  const text = readFileSync(file, "utf8");
  return { file, time: statSync(file).mtime, resources: countResources(text) };
}

/**
 * Returns the message of an error about a checkpoint file's content. Rethrows an I/O error, because
 * a file that cannot be read is not necessarily damaged.
 */
export function contentProblem(error: unknown): string {
  const { syscall, message } = error as NodeJS.ErrnoException;
  if (syscall !== undefined) throw error;
  return message;
}

/** Counts the resources in a Pulumi checkpoint. Throws if the text is not a valid checkpoint. */
export function countResources(text: string): number {
  if (text.trim() === "") throw new Error("it is empty");
  const { version, checkpoint } = parse(text);
  if (typeof version !== "number" || checkpoint === null || typeof checkpoint !== "object") {
    throw new Error("it is not a Pulumi state: it has no version or no checkpoint");
  }
  const { latest } = checkpoint as { latest?: { resources?: unknown } | null };
  // A stack on which `pulumi up` has never run has no `latest` deployment, which is valid.
  if (latest === undefined || latest === null) return 0;
  if (typeof latest !== "object" || !Array.isArray(latest.resources ?? [])) {
    throw new Error("it is not a Pulumi state: it has no list of resources");
  }
  return ((latest.resources ?? []) as unknown[]).length;
}

function parse(text: string): { version?: unknown; checkpoint?: unknown } {
  try {
    return Object(JSON.parse(text)) as object;
  } catch (error) {
    const isTruncated = /Unexpected end|Unterminated/.test((error as Error).message);
    throw new Error(
      isTruncated ? `it is truncated after ${text.length} characters` : "it is not JSON",
    );
  }
}

/**
 * Returns the sorted names of the files in a folder, or an empty list if the folder does not exist.
 * Throws if the folder cannot be read.
 */
export const filesIn = (folder: string): string[] =>
  statSync(folder, { throwIfNoEntry: false }) ? readdirSync(folder).sort() : [];

/**
 * Returns the names of the stacks that have a state file in a backend, even if the file is damaged.
 */
export const stacksIn = (backend: string): string[] =>
  filesIn(stacksFolder(backend))
    .filter((name) => name.endsWith(".json"))
    .map((name) => basename(name, ".json"));
