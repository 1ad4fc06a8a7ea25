import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, type Stats, statSync } from "node:fs";
import { join, posix } from "node:path";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { digest } from "../../internal/util/digest.ts";
import { isWithin } from "../model/paths.ts";
import { MIB } from "../model/services.ts";
import { ComposeError } from "../read/command.ts";
import type { Project } from "../read/readProject.ts";
import type {
  ComposeHostPaths,
  CopiedFile,
  CopiedMount,
  PlannedBind,
  PlannedCopies,
  PlannedService,
} from "./types.ts";

// Reads the workstation's files that Compose services mount. Copies are an input of a Pulumi
// resource and end up in the state, so the copied files must be small.

export const MAX_COPIED_MIB = 2;
export const MAX_COPIED_FILES = 1000;

const shown = (path: string): string => JSON.stringify(path);
const sha256Of = (content: Buffer): string => createHash("sha256").update(content).digest("hex");

/**
 * Reads the files that the services of one host mount from the project's folder. Throws a
 * ComposeError as soon as the files exceed the limit on total size or count.
 */
export function planCopies(
  folder: string,
  services: readonly PlannedService[],
  { hostFolder, hostData = [] }: ComposeHostPaths,
): PlannedCopies | undefined {
  const mounts = services.flatMap(({ name, binds }) =>
    binds
      .filter(({ isCopied }) => isCopied)
      .map(({ projectPath = "", readOnly }) => ({ service: name, path: projectPath, readOnly })),
  );
  if (mounts.length === 0) return undefined;

  const files = new Map<string, CopiedFile>();
  const emptyFolders = new Set<string>();
  let bytes = 0;
  const add = ({ path, stats }: Entry): void => {
    if (files.has(path) || emptyFolders.has(path)) return;
    bytes += stats?.size ?? 0;
    const count = stats ? files.size : emptyFolders.size;
    if (bytes > MAX_COPIED_MIB * MIB || count === MAX_COPIED_FILES) {
      throw new Error(
        `at most ${MAX_COPIED_MIB} MiB and ${MAX_COPIED_FILES} files can be copied to a host. ` +
          "Put files that the service needs into the image",
      );
    }
    if (!stats) {
      emptyFolders.add(path);
      return;
    }
    const content = readFileSync(join(folder, path));
    const mode = stats.mode & 0o100 ? "755" : "644";
    // The folder that dockernet manages keeps out other users as a whole.
    const isPrivate = hostFolder !== undefined && isPrivatePath(folder, path);
    files.set(path, { path, sha256: sha256Of(content), mode, isPrivate, content });
  };
  // Read the writable mounts last, so that a refusal for size names a likely folder of data.
  for (const mount of mounts.toSorted((a, b) => Number(b.readOnly) - Number(a.readOnly))) {
    try {
      for (const entry of entriesOfMount(folder, mount.path, hostData)) add(entry);
    } catch (error) {
      throw new ComposeError(forTerminal(cannotCopy(mount, error as Error)));
    }
  }
  return {
    mounts,
    hostData,
    files: [...files.values()].sort((a, b) => (a.path < b.path ? -1 : 1)),
    emptyFolders: [...emptyFolders].sort(),
  };
}

const cannotCopy = ({ service, path }: CopiedMount, { message }: Error): string =>
  `services.${service}.volumes: cannot copy ${shown(path)} to the host: ${message}.\n` +
  `If the host keeps its own data there, add ${shown(path)} to hostData, and nothing is copied`;

/** True if a file, or a folder of the project above the file, keeps out other users. */
function isPrivatePath(folder: string, path: string): boolean {
  if (path === ".") return false;
  const stats = statSync(join(folder, path));
  const neededBit = stats.isDirectory() ? 0o001 : 0o004;
  return !(stats.mode & neededBit) || isPrivatePath(folder, posix.dirname(path));
}

/** A regular file, or an empty folder if `stats` is undefined. */
interface Entry {
  readonly path: string;
  readonly stats?: Stats;
}

/**
 * Yields the entries at or below a mounted path. As in a Docker bind mount, a symlink is followed
 * if the symlink is the mounted path itself, and a missing path counts as an empty folder.
 */
function* entriesOfMount(
  folder: string,
  path: string,
  hostData: readonly string[],
): Generator<Entry> {
  // copies.sh reads one path per line, and the shell trims each line.
  if (/\p{Cc}|^\s|\s$/u.test(path))
    throw new Error(
      `${shown(path)} has a control character or a leading or trailing space. Rename the file`,
    );
  const isHostData = (candidate: string) => hostData.some((own) => isWithin(own, candidate));
  const stats = isHostData(path)
    ? undefined
    : statSync(join(folder, path), { throwIfNoEntry: false });
  if (stats?.isFile()) {
    const database = /^(.*)-(wal|journal)$/.exec(path)?.[1];
    const isJournal = database !== undefined && existsSync(join(folder, database));
    if (isJournal && stats.size > 0 && !isHostData(database))
      throw new Error(`the SQLite database ${shown(database)} is in use. Close the database first`);
    if (!isJournal) yield { path, stats };
    return;
  }
  if (stats && !stats.isDirectory())
    throw new Error(`${shown(path)} is neither a file nor a folder. Remove it`);
  const children = stats ? readdirSync(join(folder, path), { withFileTypes: true }) : [];
  const copied = children.filter(({ name }) => !isHostData(posix.join(path, name)));
  if (copied.length === 0) yield { path };
  for (const child of copied) {
    const inner = posix.join(path, child.name);
    if (child.isSymbolicLink())
      throw new Error(`${shown(inner)} is a symlink. Replace the symlink with a copy`);
    yield* entriesOfMount(folder, inner, hostData);
  }
}

/**
 * Returns a digest of the secrets and configs that a service mounts straight from the workstation.
 * A container keeps the mounted inode, so only a new container sees a file that was replaced.
 */
export function secretsDigestOf(
  { files }: Project,
  service: string,
  binds: readonly PlannedBind[],
): string | undefined {
  const direct = (files.get(service)?.mounted ?? []).filter(
    ({ target }) => !binds.some((bind) => bind.target === target && bind.isCopied),
  );
  if (direct.length === 0) return undefined;
  return digest(direct.map(({ source, target }) => ({ target, version: versionOf(source) })));
}

/** The content of a folder or a large file is not read, so that a preview stays quick. */
function versionOf(path: string): string {
  const stats = statSync(path);
  if (!stats.isFile()) return `${stats.ino}`;
  if (stats.size > MIB) return `${stats.size} ${stats.mtimeMs}`;
  return sha256Of(readFileSync(path));
}
