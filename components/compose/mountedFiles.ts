import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, type Stats, statSync } from "node:fs";
import { join, posix, relative, sep } from "node:path";
import { ComposeError } from "./command.ts";
import { bindsOf, type Project } from "./readProject.ts";
import { MIB } from "./services.ts";

// The local files that services on another host mount. Their content travels in a step's input, so
// it is in the state, and must be small.

export const MOST_COPIED_MIB = 2;
export const MOST_COPIED_FILES = 1000;

export interface MountedFile {
  /** Relative to the project's folder. */
  readonly path: string;
  readonly sha256: string;
  /**
   * As in Git, only the owner's execute bit counts: the other bits depend on the umask of a clone.
   */
  readonly mode: "644" | "755";
  readonly content: Buffer;
}

export interface MountedFiles {
  /** The mounted paths, relative to the project's folder, which is `.`. */
  readonly mounts: readonly string[];
  readonly files: readonly MountedFile[];
}

/**
 * A mount's source relative to the project's folder; undefined for a path outside, which belongs to
 * the engine's host.
 */
export function pathInProject({ folder }: Project, source: string): string | undefined {
  const parts = relative(folder, source).split(sep);
  return parts[0] === ".." ? undefined : parts.join("/") || ".";
}

export const isWithin = (mount: string, path: string): boolean =>
  mount === "." || `${path}/`.startsWith(`${mount}/`);

/** The paths in the project's folder that a service mounts. */
export const mountedPaths = (project: Project, service: string): string[] =>
  bindsOf(project, service).flatMap(({ source }) => pathInProject(project, source) ?? []);

/**
 * Reads what these services mount from the project's folder. Throws a ComposeError as soon as a
 * limit is passed.
 */
export function readMountedFiles(project: Project, services: readonly string[]): MountedFiles {
  const files = new Map<string, MountedFile>();
  let bytes = 0;
  const add = (path: string, stats: Stats): void => {
    if (files.has(path)) return;
    bytes += stats.size;
    if (bytes > MOST_COPIED_MIB * MIB || files.size === MOST_COPIED_FILES) {
      throw new Error(
        `a host takes at most ${MOST_COPIED_MIB} MiB and ${MOST_COPIED_FILES} files. Put the files into the image, or mount an absolute path of the host`,
      );
    }
    const content = readFileSync(join(project.folder, path));
    const sha256 = createHash("sha256").update(content).digest("hex");
    files.set(path, { path, sha256, mode: stats.mode & 0o100 ? "755" : "644", content });
  };
  for (const service of services) {
    const outside = project.files
      .get(service)
      ?.mounted.find(({ source }) => pathInProject(project, source) === undefined);
    if (outside) {
      throw new ComposeError(
        `services.${service}: the secret or config ${shown(outside.target)} must be mounted, and only the project's files are copied to the host. ` +
          `Move ${shown(outside.source)} into ${shown(project.folder)}`,
      );
    }
    for (const mount of mountedPaths(project, service)) {
      try {
        for (const [path, stats] of filesAt(project.folder, mount)) add(path, stats);
      } catch (error) {
        throw new ComposeError(
          `services.${service}.volumes: cannot copy ${shown(mount)} to the host: ${(error as Error).message}`,
        );
      }
    }
  }
  const mounts = new Set(services.flatMap((service) => mountedPaths(project, service)));
  return {
    mounts: [...mounts].sort(),
    files: [...files.values()].sort((a, b) => (a.path < b.path ? -1 : 1)),
  };
}

const shown = (path: string): string => JSON.stringify(path);

/**
 * The regular files at a path. Like the engine, this follows a symlink that is mounted, and takes a
 * missing path for an empty folder.
 */
function* filesAt(folder: string, path: string): Generator<[string, Stats]> {
  // copies.sh reads paths as lines.
  if (/\p{Cc}|^\s|\s$/u.test(path))
    throw new Error(`${shown(path)} has a control character or an outer space. Rename the file`);
  const stats = statSync(join(folder, path), { throwIfNoEntry: false });
  if (!stats) return;
  if (stats.isFile()) {
    const database = /^(.*)-(wal|journal)$/.exec(path)?.[1];
    const isJournal = database !== undefined && existsSync(join(folder, database));
    if (isJournal && stats.size > 0)
      throw new Error(`the SQLite database ${shown(database)} is in use. Close the database first`);
    if (!isJournal) yield [path, stats];
    return;
  }
  if (!stats.isDirectory())
    throw new Error(`${shown(path)} is neither a file nor a folder. Remove it`);
  for (const entry of readdirSync(join(folder, path), { withFileTypes: true })) {
    const inner = posix.join(path, entry.name);
    if (entry.isSymbolicLink())
      throw new Error(`${shown(inner)} is a symlink. Replace the symlink with a copy`);
    yield* filesAt(folder, inner);
  }
}
