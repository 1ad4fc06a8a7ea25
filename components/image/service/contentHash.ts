import { createHash, type Hash } from "node:crypto";
import { closeSync, existsSync, lstatSync, openSync, readlinkSync, readSync } from "node:fs";
import { resolve } from "node:path";
import { contextFiles } from "./contextFiles.ts";

/**
 * Returns a short hash of a build context, covering the files and symlinks that `.dockerignore`
 * does not exclude. As in Git, the owner's execute bit is the only permission that is hashed,
 * because the other permission bits depend on the umask.
 */
export function contentHash(folder: string, salt = "", dockerfile = "Dockerfile"): string {
  const hash = createHash("sha256").update(salt);
  const dockerfilePath = resolve(folder, dockerfile);
  const files = new Set(contextFiles(folder, dockerfilePath).files);
  // A build always reads the Dockerfile, even if the file is ignored or lies outside the context.
  if (existsSync(dockerfilePath)) files.add(dockerfile);
  for (const file of [...files].sort()) {
    const path = resolve(folder, file);
    const stats = lstatSync(path);
    hash.update(`\0${file}\0`);
    if (stats.isSymbolicLink()) hash.update(`\0link ${readlinkSync(path)}`);
    if (stats.isFile() || path === dockerfilePath) addContent(hash, path);
    if (stats.isFile() && stats.mode & 0o100) hash.update("\0executable");
  }
  return hash.digest("hex").slice(0, 12);
}

const chunk = Buffer.alloc(2 ** 20);

function addContent(hash: Hash, path: string): void {
  const file = openSync(path, "r");
  try {
    for (let size = readSync(file, chunk); size > 0; size = readSync(file, chunk))
      hash.update(chunk.subarray(0, size));
  } finally {
    closeSync(file);
  }
}
