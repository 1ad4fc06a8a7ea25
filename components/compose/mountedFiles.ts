import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, type Stats, statSync } from "node:fs";
import { join, posix, relative, sep } from "node:path";
import { ComposeError } from "./command.ts";
import { bindsOf, type Project } from "./readProject.ts";
import { MIB } from "./services.ts";

// Reads the workstation's files that Compose services on another host mount. The contents are sent
// as an input of a Pulumi resource and end up in the state, so the files must be small.

export const MAX_COPIED_MIB = 2;
export const MAX_COPIED_FILES = 1000;

export interface MountedFile {
  /** The file's path, relative to the Compose project's folder. */
  readonly path: string;
  readonly sha256: string;
  /**
   * The permission bits that a mounted file gets when it is copied to a remote host. As in Git,
   * only the owner's execute bit of the original counts, because the other bits depend on the umask
   * of each clone.
   */
  readonly mode: "644" | "755";
  readonly content: Buffer;
}

export interface MountedFiles {
  /** The mounted paths, relative to the Compose project's folder. The folder itself is `.`. */
  readonly mounts: readonly string[];
  readonly files: readonly MountedFile[];
}

/**
 * Returns a mount's source relative to the Compose project's folder. Returns undefined for a source
 * outside that folder, which is treated as a path on the engine's host.
 */
export function pathInProject({ folder }: Project, source: string): string | undefined {
  const parts = relative(folder, source).split(sep);
  if (parts[0] === "..") return undefined;
  return parts.join("/") || ".";
}

export const isWithin = (mount: string, path: string): boolean =>
  mount === "." || `${path}/`.startsWith(`${mount}/`);

/** Returns the paths inside the Compose project's folder that a service mounts. */
export const mountedPaths = (project: Project, service: string): string[] =>
  bindsOf(project, service).flatMap(({ source }) => pathInProject(project, source) ?? []);

/**
 * Reads the files that the given services mount from the Compose project's folder. Throws a
 * ComposeError as soon as the files exceed the limit on total size or count.
 */
export function readMountedFiles(project: Project, services: readonly string[]): MountedFiles {
  const files = new Map<string, MountedFile>();
  let bytes = 0;
  const add = (path: string, stats: Stats): void => {
    if (files.has(path)) return;
    bytes += stats.size;
    if (bytes > MAX_COPIED_MIB * MIB || files.size === MAX_COPIED_FILES) {
      throw new Error(
        `at most ${MAX_COPIED_MIB} MiB and ${MAX_COPIED_FILES} files can be copied to a host. ` +
          "Put the files into the image, or mount an absolute path of the host",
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
        `services.${service}: the secret or config ${shown(outside.target)} must be mounted, ` +
          "and only the project's files are copied to the host. " +
          `Move ${shown(outside.source)} into ${shown(project.folder)}`,
      );
    }
    for (const mount of mountedPaths(project, service)) {
      try {
        for (const [path, stats] of filesAt(project.folder, mount)) add(path, stats);
      } catch (error) {
        throw new ComposeError(
          `services.${service}.volumes: cannot copy ${shown(mount)} to the host: ` +
            `${(error as Error).message}`,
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
 * Yields the regular files at or below a mounted path. As in a Docker bind mount, a symlink is
 * followed if the symlink is the mounted path itself, and a missing path counts as an empty folder.
 */
function* filesAt(folder: string, path: string): Generator<[string, Stats]> {
  // The script that copies mounted files to a remote host (copies.sh) reads one path per line, so a
  // path must not contain control characters or begin or end with whitespace.
  if (/\p{Cc}|^\s|\s$/u.test(path))
    throw new Error(
      `${shown(path)} has a control character or a leading or trailing space. Rename the file`,
    );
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
