import { createHash } from "node:crypto";
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import dockerignore from "@balena/dockerignore";

/**
 * A short hash of what a build gets from a folder: its files and links, without those that
 * `.dockerignore` excludes. Of a file's mode only the owner's execute bit counts, as in Git,
 * because the others depend on the umask.
 */
export function contentHash(folder: string, salt = "", dockerfile = "Dockerfile"): string {
  const hash = createHash("sha256").update(salt);
  const recipe = resolve(folder, dockerfile);
  // A build gets its Dockerfile even if that is ignored, or outside of the folder.
  const files = new Set([
    ...includedFiles(folder, recipe),
    ...(existsSync(recipe) ? [dockerfile] : []),
  ]);
  for (const file of [...files].sort()) {
    const path = resolve(folder, file);
    const found = lstatSync(path);
    hash.update(`\0${file}\0`);
    if (found.isSymbolicLink()) hash.update(`\0link ${readlinkSync(path)}`);
    if (found.isFile() || path === recipe) hash.update(readFileSync(path));
    if (found.isFile() && found.mode & 0o100) hash.update("\0executable");
  }
  return hash.digest("hex").slice(0, 12);
}

function includedFiles(folder: string, recipe: string): string[] {
  const list = [`${recipe}.dockerignore`, join(folder, ".dockerignore")].find(existsSync);
  const patterns = list === undefined ? [] : readFileSync(list, "utf8").split(/\r?\n/);
  // The package is CommonJS, and its types say otherwise.
  const rules = (dockerignore as unknown as typeof dockerignore.default)({ ignorecase: false }).add(
    patterns,
  );
  const exceptions = patterns.flatMap(
    (line) => /^\s*!\s*(?:\.?\/)?([^*?[\\]*)/.exec(line)?.[1]?.trim() ?? [],
  );
  // An ignored folder may be huge or unreadable, so it is entered only if an exception can match in
  // it.
  const mayInclude = (path: string) =>
    !rules.ignores(path) ||
    exceptions.some((start) => start.startsWith(path) || path.startsWith(start));
  const below = (prefix: string): string[] =>
    readdirSync(join(folder, prefix), { withFileTypes: true }).flatMap((entry) => {
      const path = `${prefix}${entry.name}`;
      if (entry.isDirectory()) return mayInclude(path) ? below(`${path}/`) : [];
      return (entry.isFile() || entry.isSymbolicLink()) && !rules.ignores(path) ? [path] : [];
    });
  return below("");
}
