import { existsSync, realpathSync } from "node:fs";
import { word } from "../../components/lib/util/quote.ts";

/**
 * Returns an error message if the docker provider's settings select a different engine from
 * `engine`, which scripts and the lab command use. The keys of `settings` are fully qualified.
 */
export function engineSettingProblem(
  settings: Readonly<Record<string, string>>,
  engine: string,
): string | undefined {
  const { "docker:host": host = engine, "docker:context": context = "default" } = settings;
  if (placeOf(host) !== placeOf(engine)) {
    return `docker:host: expected ${engine}, the engine of DOCKER_HOST, got ${host}; set DOCKER_HOST=${word(host)}, or npx pulumi config rm docker:host`;
  }
  return context === "default"
    ? undefined
    : `docker:context: expected no context, got ${context}; npx pulumi config rm docker:context, then docker context use ${word(context)}`;
}

/** The address, with the real path of a socket: /var/run is a link to /run. */
function placeOf(address: string): string {
  const path = address.replace(/^unix:\/\//, "");
  return existsSync(path) ? realpathSync(path) : address;
}
