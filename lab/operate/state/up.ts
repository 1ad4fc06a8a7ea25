import { INTERRUPTED } from "../../../toolchain/interruption.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { goneHosts, withLogins } from "./logins.ts";
import { pulumi } from "./pulumi.ts";
import { hostsIn, isOnEngineOf, type Resource, recordedResources, urnsOf } from "./stackExport.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * `pulumi up --refresh`; returns the exit code. The refresh finds what the Docker provider has made
 * and is stopped or gone. It comes before the program, and fails for a host that is off, has moved
 * or has lost its engine. So those hosts are left out, and get an update first. (`--run-program`
 * would refresh each resource at its turn, but the CLI panics if one has an alias.)
 */
export async function up(environment: string): Promise<number> {
  const unreached = await onUnreachedEngines(environment);
  if (unreached.length > 0) {
    const excluded = urnsOf(unreached).flatMap((urn) => ["--exclude", urn]);
    const refreshCode = await pulumi(environment, ["refresh", ...excluded]);
    if (refreshCode !== 0) return refreshCode;
    const code = await updateHosts(environment);
    if (code !== 0) return code;
  }
  return pulumi(environment, ["up", "--refresh"]);
}

/**
 * A new engine lacks the networks in the state, so this update may fail on a container. It has done
 * its part once all engines answer.
 */
async function updateHosts(environment: string): Promise<number> {
  let isInterrupted = false;
  const note = (signal: NodeJS.Signals): void => {
    isInterrupted = true;
    // Before Pulumi runs, nothing else handles it.
    if (process.listenerCount(signal) === 1) process.exit(INTERRUPTED);
  };
  for (const signal of SIGNALS) process.on(signal, note);
  const code = await pulumi(environment, ["up"]).finally(() => {
    for (const signal of SIGNALS) process.off(signal, note);
  });
  if (code === 0 || isInterrupted || (await onUnreachedEngines(environment)).length > 0)
    return code;
  console.log("\nAll engines answer now. Updating again, with a refresh.\n");
  return 0;
}

/** The resources on engines that do not answer at the address that the state has. */
async function onUnreachedEngines(environment: string): Promise<Resource[]> {
  const resources = await recordedResources({ stack: environment });
  const hosts = withLogins(environment, hostsIn(resources));
  const sessions = hostSessions(hosts);
  const gone = goneHosts(environment);
  const names = Object.keys(hosts).filter((name) => !gone.includes(name));
  const found = names.map(async (name) => {
    const own = resources.filter((resource) => isOnEngineOf(name, resource));
    return own.length > 0 &&
      (await sessions(name).runOrUndefined(["docker", "ps", "--quiet"])) === undefined
      ? own
      : [];
  });
  return (await Promise.all(found)).flat();
}
