import { hostSessions } from "../observe/sessions.ts";
import { goneHosts, withLogins } from "./logins.ts";
import { pulumi } from "./pulumi.ts";
import { hostsIn, isOnEngineOf, type Resource, recordedResources, urnsOf } from "./stackExport.ts";

/**
 * `pulumi up --refresh`; returns the exit code. The refresh finds what the Docker provider has made and is stopped or gone. It comes before
 * the program, and fails for a host that is off, has moved or has lost its engine. So those hosts are left out, and get an update first.
 * (`--run-program` would refresh each resource at its turn, but the CLI panics if one has an alias.)
 */
export async function up(environment: string): Promise<number> {
  const unreached = await onUnreachedEngines(environment, await recordedResources({ stack: environment }));
  if (unreached.length > 0) {
    const excluded = urnsOf(unreached).flatMap((urn) => ["--exclude", urn]);
    const code = (await pulumi(environment, ["refresh", ...excluded])) || (await pulumi(environment, ["up"]));
    if (code !== 0) return code;
  }
  return pulumi(environment, ["up", "--refresh"]);
}

/** The resources on engines that do not answer at the address that the state has. */
async function onUnreachedEngines(environment: string, resources: readonly Resource[]): Promise<Resource[]> {
  const hosts = withLogins(environment, hostsIn(resources));
  const sessions = hostSessions(hosts);
  const gone = goneHosts(environment);
  const names = Object.keys(hosts).filter((name) => !gone.includes(name));
  const found = names.map(async (name) => {
    const own = resources.filter((resource) => isOnEngineOf(name, resource));
    return own.length > 0 && (await sessions(name).attempt(["docker", "ps", "--quiet"])) === undefined ? own : [];
  });
  return (await Promise.all(found)).flat();
}
