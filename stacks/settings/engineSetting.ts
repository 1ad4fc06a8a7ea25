import { existsSync, realpathSync } from "node:fs";
import { quoteIfNeeded } from "../../components/internal/index.ts";

/**
 * Returns an error message if the Docker provider's settings select a different engine from
 * `engine`, the address that scripts and the `lab` command use. The keys of `settings` include
 * their namespace, as in `docker:host`.
 */
export function engineSettingProblem(
  settings: Readonly<Record<string, string>>,
  engine: string,
): string | undefined {
  const { "docker:host": host = engine, "docker:context": context = "default" } = settings;
  if (canonicalAddress(host) !== canonicalAddress(engine)) {
    return `docker:host: expected ${engine}, the engine of DOCKER_HOST, got ${host}; set DOCKER_HOST=${quoteIfNeeded(host)}, or npx pulumi config rm docker:host`;
  }
  if (context === "default") return undefined;
  return `docker:context: expected no context, got ${context}; run npx pulumi config rm docker:context, then docker context use ${quoteIfNeeded(context)}`;
}

/**
 * Resolves symlinks in the path of a Unix socket, so that two paths to the same socket compare
 * equal (/var/run is a symlink to /run). Other addresses are returned unchanged.
 */
function canonicalAddress(address: string): string {
  const path = address.replace(/^unix:\/\//, "");
  return existsSync(path) ? realpathSync(path) : address;
}
