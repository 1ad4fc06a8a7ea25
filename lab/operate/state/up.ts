import type { StoredResource } from "../../../components/internal/index.ts";
import { INTERRUPTED } from "../../../toolchain/interruption.ts";
import { handlingSignals } from "../../hosts/signals.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { goneHosts, withLogins } from "./logins.ts";
import { pulumi } from "./pulumi.ts";
import { hostsIn, isOnEngineOf, recordedResources, urnsOf } from "./stackExport.ts";

/**
 * Runs `pulumi up --refresh`, and returns the exit code.
 *
 * The refresh detects Docker objects that are stopped or gone. But the refresh runs before the
 * program, so it fails on a host that is off, has a new address or has lost its engine. If there
 * are such hosts, this function first refreshes everything else, then runs a plain update to
 * repair the hosts. (`--run-program` would refresh each resource in dependency order, but the CLI
 * panics if a resource has an alias.)
 */
export async function up(environment: string): Promise<number> {
  const unreached = await onUnreachedEngines(environment);
  if (unreached.length > 0) {
    const excluded = urnsOf(unreached).flatMap((urn) => ["--exclude", urn]);
    const refreshCode = await pulumi(environment, ["refresh", ...excluded]);
    if (refreshCode !== 0) return refreshCode;
    const { code, needsRefresh } = await updateHosts(environment, unreached);
    if (code !== 0 && !needsRefresh) return code;
  }
  return pulumi(environment, ["up", "--refresh"]);
}

/**
 * Runs `pulumi up` with the given variables, and returns the exit code. A refresh follows only if
 * the update needs one, because an engine hangs while its cluster store has no quorum.
 */
export async function upBeforeRefresh(
  environment: string,
  env: NodeJS.ProcessEnv,
): Promise<number> {
  const { code, needsRefresh } = await updateHosts(environment, [], env);
  return needsRefresh ? pulumi(environment, ["up", "--refresh"], env) : code;
}

interface HostsUpdate {
  readonly code: number;
  /** True if the update has failed, and all engines answer, so that a refresh can mend the state. */
  readonly needsRefresh: boolean;
}

/**
 * Runs `pulumi up` without a refresh, to bring unreachable Docker engines back. A reinstalled
 * engine lacks the objects recorded in the state, which fails the update, perhaps before the other
 * engines are back. So the update is repeated for as long as it brings an engine back.
 */
async function updateHosts(
  environment: string,
  unreached: readonly StoredResource[],
  env: NodeJS.ProcessEnv = {},
): Promise<HostsUpdate> {
  let isInterrupted = false;
  const onSignal = (signal: NodeJS.Signals): void => {
    isInterrupted = true;
    // A signal listener turns off Node's default exit. Until Pulumi has started, no other listener
    // handles the signal, so this listener must exit the process.
    if (process.listenerCount(signal) === 1) process.exit(INTERRUPTED);
  };
  const code = await handlingSignals(onSignal, () => pulumi(environment, ["up"], env));
  if (code === 0 || isInterrupted) return { code, needsRefresh: false };
  const stillUnreached = await onUnreachedEngines(environment);
  if (stillUnreached.length === 0) {
    console.log("\nAll engines answer now. Updating again, with a refresh.\n");
    return { code, needsRefresh: true };
  }
  if (stillUnreached.length >= unreached.length) return { code, needsRefresh: false };
  return updateHosts(environment, stillUnreached, env);
}

/**
 * Returns the Docker resources whose remote engine does not respond at the address in the state.
 */
async function onUnreachedEngines(environment: string): Promise<StoredResource[]> {
  const resources = await recordedResources({ stack: environment });
  const hosts = withLogins(environment, hostsIn(resources));
  const sessions = hostSessions(hosts);
  const gone = goneHosts(environment);
  const names = Object.keys(hosts).filter((name) => !gone.includes(name));
  const found = names.map(async (name) => {
    const own = resources.filter((resource) => isOnEngineOf(name, resource));
    if (own.length === 0) return [];
    const output = await sessions(name).runOrUndefined(["docker", "ps", "--quiet"]);
    return output === undefined ? own : [];
  });
  return (await Promise.all(found)).flat();
}
