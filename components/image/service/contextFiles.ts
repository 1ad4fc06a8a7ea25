import { existsSync, opendirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import dockerignore from "@balena/dockerignore";

/** Returns the ignore file that belongs to a Dockerfile, and takes the place of `.dockerignore`. */
export const ownIgnoreFileOf = (dockerfilePath: string): string | undefined =>
  [`${dockerfilePath}.dockerignore`].find(existsSync);

export const ignoreFileOf = (folder: string, dockerfilePath: string): string =>
  ownIgnoreFileOf(dockerfilePath) ?? join(folder, ".dockerignore");

/** Reads the rules for what a build leaves out. Paths are relative to the build context. */
export function ignoreRulesOf(folder: string, dockerfilePath: string) {
  const ignoreFile = ignoreFileOf(folder, dockerfilePath);
  const patterns = existsSync(ignoreFile) ? readFileSync(ignoreFile, "utf8").split(/\r?\n/) : [];
  // The dockerignore package is CommonJS, but its types declare an ES default export, so cast it.
  const createRules = dockerignore as unknown as typeof dockerignore.default;
  const rules = createRules({ ignorecase: false }).add(patterns);
  const exceptions = patterns.flatMap(
    (line) => /^\s*!\s*(?:\.?\/)?([^*?[\\]*)/.exec(line)?.[1]?.trim() ?? [],
  );
  return {
    ignores: (path: string): boolean => rules.ignores(path),
    /** True if an exception (a `!` pattern) could match a file inside the folder `path`. */
    mayHaveException: (path: string): boolean =>
      exceptions.some((start) => start.startsWith(path) || path.startsWith(start)),
  };
}

export interface ContextFiles {
  /** Regular files and symlinks. */
  readonly files: readonly string[];
  readonly folders: readonly string[];
}

/** Lists what a build gets from its context, as paths relative to the context. */
export function contextFiles(folder: string, dockerfilePath: string): ContextFiles {
  const { ignores, mayHaveException } = ignoreRulesOf(folder, dockerfilePath);
  const files: string[] = [];
  const folders: string[] = [];
  const visit = (prefix: string): void => {
    for (const entry of readdirSync(join(folder, prefix), { withFileTypes: true })) {
      const path = `${prefix}${entry.name}`;
      const isIncluded = !ignores(path);
      if (isIncluded && (entry.isFile() || entry.isSymbolicLink())) files.push(path);
      if (!entry.isDirectory()) continue;
      if (isIncluded) folders.push(path);
      // An ignored folder may be huge or unreadable.
      const isSearched = isIncluded || (mayHaveException(path) && isReadable(join(folder, path)));
      if (isSearched) visit(`${path}/`);
    }
  };
  visit("");
  return { files, folders };
}

function isReadable(folder: string): boolean {
  try {
    opendirSync(folder).closeSync();
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return false;
    throw error;
  }
}
