import { homedir } from "node:os";
import { join } from "node:path";

/**
 * Returns a path inside the cache of downloads and builds, which all of the user's checkouts share.
 * The cache is DOCKERNET_CACHE if set, otherwise `dockernet` in the XDG cache folder.
 */
export function cacheFolder(...names: string[]): string {
  const root =
    process.env.DOCKERNET_CACHE ||
    join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "dockernet");
  return join(root, ...names);
}
