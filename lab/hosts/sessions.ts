import {
  errorTail,
  inspectObjects,
  isInside,
  type ObjectKind,
  run,
  withoutPrefix,
} from "../../components/internal/index.ts";
import { containersByName, readContainers, SERVICE_LABEL } from "./containers.ts";
import { engineVersion } from "./engineInfo.ts";
import { parseInterfaces } from "./interfaces.ts";
import { type Network, readNetworks } from "./networks.ts";
import { ProbeError } from "./probeError.ts";
import type { HostSession, HostSessions } from "./session.ts";

/**
 * The default timeout of a command on a host. A caller can supply its own timeout or abort signal
 * instead.
 */
const TIMEOUT_MS = 10_000;
/**
 * Returns the timeout for `docker inspect` of all objects of one kind. Networks get a shorter
 * timeout, because the engine reads networks from its cluster store and may hang if the store has
 * no quorum.
 */
const inspectTimeoutMs = (kind: string): number => (kind === "network" ? TIMEOUT_MS : 30_000);

/** Runs a command on a host and returns the command's output. Throws if the command fails. */
export type Runner = (
  command: readonly string[],
  timeoutMs: number | undefined,
  signal?: AbortSignal,
  input?: string,
) => Promise<string>;

export interface HostSessionOptions {
  /**
   * The names of the containers to inspect. Limiting the list saves time, because an engine may
   * have hundreds of containers.
   * @default - all containers
   */
  readonly containers?: readonly string[] | undefined;
  /**
   * True if the session's host is the local machine.
   * @default false
   */
  readonly local?: boolean;
}

export function openSession(
  name: string,
  runner: Runner,
  { containers, local = false }: HostSessionOptions = {},
): HostSession {
  const listed = async (command: readonly string[]) => {
    const printed = await runner(command, TIMEOUT_MS).catch((error) => {
      throw new ProbeError(`the engine of ${name} does not answer: ${errorTail(error, 1)}`);
    });
    return printed.split("\n").filter((id) => id !== "");
  };
  const containersToInspect = async (): Promise<readonly string[]> => {
    if (!containers) return listed(["docker", "ps", "--all", "--quiet"]);
    if (local) return containers;
    // On a remote host, a requested container name may really be the name of a swarm service, whose
    // task containers have generated names. So also inspect all running task containers.
    return [
      ...containers,
      ...(await listed(["docker", "ps", "--quiet", "--filter", `label=${SERVICE_LABEL}`])),
    ];
  };
  const runWithTimeout = (command: readonly string[], signal?: AbortSignal) =>
    runner(command, signal ? undefined : TIMEOUT_MS, signal);
  const reads = new Map<string, Promise<string | undefined>>();
  return {
    runOrUndefined: (command, signal) => runWithTimeout(command, signal).catch(() => undefined),
    readOrUndefined: (command) => {
      const key = JSON.stringify(command);
      const known = reads.get(key) ?? runWithTimeout(command).catch(() => undefined);
      reads.set(key, known);
      return known;
    },
    outcome: (command, signal) =>
      runWithTimeout(command, signal).then(
        (text) => ({ ok: true, text }),
        (error) => ({
          ok: false,
          text: `${error.stdout ?? ""}${error.stderr ?? ""}`.trim() || error.message,
        }),
      ),
    run: (command, timeoutMs = TIMEOUT_MS, input) => runner(command, timeoutMs, undefined, input),
    local,
    containers: once(async () => {
      const json = await inspectAsJson(name, runner, "container", await containersToInspect());
      return containersByName(readContainers(json));
    }),
    networks: once(async () => {
      const ids = await listed(["docker", "network", "ls", "--quiet"]);
      const networks = readNetworks(await inspectAsJson(name, runner, "network", ids));
      return byName(await Promise.all(networks.map((network) => withGateway(network, runner))));
    }),
  };
}

/**
 * Fills in a bridge network's missing gateway from the address of the bridge interface. After its
 * very first start, an engine reports the subnet of docker0 but not the gateway, although docker0
 * already has that address.
 */
async function withGateway(network: Network, runner: Runner): Promise<Network> {
  const { driver, gateway, subnets, bridge } = network;
  if (driver !== "bridge" || gateway !== undefined) return network;
  const printed = await runner(["ip", "-j", "address", "show", "dev", bridge], TIMEOUT_MS).catch(
    () => "[]",
  );
  const addresses = parseInterfaces(printed).flatMap((each) => each.addresses.map(withoutPrefix));
  return {
    ...network,
    gateway: addresses.find((address) => subnets.some((subnet) => isInside(subnet, address))),
  };
}

/**
 * Creates a session for the local machine. Docker commands in the session go to whichever engine
 * the local `docker` CLI is configured for, which may be remote.
 */
export const localHostSession = (containers?: readonly string[]): HostSession =>
  openSession("this host", runHere, { containers, local: true });

const runHere: Runner = (command, timeoutMs, signal, input) => {
  const [program = "", ...args] = command;
  return run(program, args, {
    timeoutMs,
    signal,
    env: { LC_ALL: "C" },
    ...(input !== undefined && { input }),
  });
};

export async function engineAnswers(): Promise<boolean> {
  const version = await engineVersion(localHostSession());
  return version !== undefined;
}

/**
 * Returns the `docker inspect` JSON of the requested objects, leaving out objects that do not
 * exist. Throws a ProbeError if the engine fails to respond.
 */
export function inspectAsJson(
  name: string,
  run: (command: readonly string[], timeoutMs: number) => Promise<string>,
  kind: ObjectKind,
  which: readonly string[],
): Promise<string> {
  return inspectObjects((command) => run(command, inspectTimeoutMs(kind)), kind, which).catch(
    (error) => {
      throw new ProbeError(
        `the engine of ${name} did not describe its ${kind}s: ${errorTail(error, 1)}`,
      );
    },
  );
}

const byName = <T extends { readonly name: string }>(
  objects: readonly T[],
): ReadonlyMap<string, T> => new Map(objects.map((object) => [object.name, object]));

function once<T>(make: () => Promise<T>): () => Promise<T> {
  let made: Promise<T> | undefined;
  return () => {
    made ??= make();
    return made;
  };
}

/**
 * Wraps the sessions that run commands on hosts, so that `signal` aborts every command started with
 * a session's `runOrUndefined` or `outcome` method.
 */
export const sessionsWithAbortSignal =
  (all: HostSessions, signal: AbortSignal): HostSessions =>
  (name) => {
    const session = all(name);
    return {
      ...session,
      runOrUndefined: (command) => session.runOrUndefined(command, signal),
      outcome: (command) => session.outcome(command, signal),
    };
  };
