import { createHash } from "node:crypto";
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import dockerignore from "@balena/dockerignore";

/**
 * Returns a short hash of a build context, covering the files and symlinks that `.dockerignore`
 * does not exclude. As in Git, the owner's execute bit is the only permission that is hashed,
 * because the other permission bits depend on the umask.
 */
export function contentHash(folder: string, salt = "", dockerfile = "Dockerfile"): string {
  const hash = createHash("sha256").update(salt);
  const dockerfilePath = resolve(folder, dockerfile);
  const files = new Set(includedFiles(folder, dockerfilePath));
  // A build always reads the Dockerfile, even if the file is ignored or lies outside the context.
  if (existsSync(dockerfilePath)) files.add(dockerfile);
  for (const file of [...files].sort()) {
    const path = resolve(folder, file);
    const stats = lstatSync(path);
    hash.update(`\0${file}\0`);
    if (stats.isSymbolicLink()) hash.update(`\0link ${readlinkSync(path)}`);
    if (stats.isFile() || path === dockerfilePath) hash.update(readFileSync(path));
    if (stats.isFile() && stats.mode & 0o100) hash.update("\0executable");
  }
  return hash.digest("hex").slice(0, 12);
}

function includedFiles(folder: string, dockerfilePath: string): string[] {
  const candidates = [`${dockerfilePath}.dockerignore`, join(folder, ".dockerignore")];
  const ignoreFile = candidates.find(existsSync);
  const patterns = ignoreFile === undefined ? [] : readFileSync(ignoreFile, "utf8").split(/\r?\n/);
  // The dockerignore package is CommonJS, but its types declare an ES default export, so cast it.
  const createRules = dockerignore as unknown as typeof dockerignore.default;
  const rules = createRules({ ignorecase: false }).add(patterns);
  const exceptions = patterns.flatMap(
    (line) => /^\s*!\s*(?:\.?\/)?([^*?[\\]*)/.exec(line)?.[1]?.trim() ?? [],
  );
  // An ignored folder may be huge or unreadable, so read the folder only if an exception (a `!`
  // pattern) could match a file inside.
  const mayInclude = (path: string) =>
    !rules.ignores(path) ||
    exceptions.some((start) => start.startsWith(path) || path.startsWith(start));
  const filesBelow = (prefix: string): string[] =>
    readdirSync(join(folder, prefix), { withFileTypes: true }).flatMap((entry) => {
      const path = `${prefix}${entry.name}`;
      if (entry.isDirectory()) return mayInclude(path) ? filesBelow(`${path}/`) : [];
      return (entry.isFile() || entry.isSymbolicLink()) && !rules.ignores(path) ? [path] : [];
    });
  return filesBelow("");
}
