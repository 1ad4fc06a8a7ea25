import { isInside, withoutPrefix } from "../../components/lib/cidr.ts";
import { inspectObjects, type ObjectKind } from "../../components/lib/util/inspectObjects.ts";
import { errorTail, run } from "../../components/lib/util/run.ts";
import { containersByName, readContainers, SERVICE_LABEL } from "./containers.ts";
import { parseInterfaces } from "./interfaces.ts";
import { type Network, readNetworks } from "./networks.ts";
import { ProbeError } from "./probeError.ts";
import type { HostSession, HostSessions } from "./session.ts";

/** How long a command on a host may take, unless the caller bounds it. */
const TIMEOUT_MS = 10_000;
/**
 * How long the engine may take to describe all its objects. For networks it asks its store, which
 * may have no quorum.
 */
const inspectTimeoutMs = (kind: string): number => (kind === "network" ? TIMEOUT_MS : 30_000);

/** Runs a command on a host and gives what it printed; throws when it fails. */
export type Runner = (
  command: readonly string[],
  timeoutMs: number | undefined,
  signal?: AbortSignal,
  input?: string,
) => Promise<string>;

export interface LookOptions {
  /**
   * Names of the containers that matter, since an engine may have hundreds.
   * @default - all
   */
  readonly containers?: readonly string[] | undefined;
  /**
   * Whether it is the host that runs this command.
   * @default false
   */
  readonly local?: boolean;
}

/** The host on which the runner runs commands. */
export function openSession(
  name: string,
  runner: Runner,
  { containers, local = false }: LookOptions = {},
): HostSession {
  const listed = async (command: readonly string[]) => {
    const printed = await runner(command, TIMEOUT_MS).catch((error) => {
      throw new ProbeError(`the engine of ${name} does not answer: ${errorTail(error, 1)}`);
    });
    return printed.split("\n").filter((id) => id !== "");
  };
  const wanted = async (): Promise<readonly string[]> => {
    if (!containers) return listed(["docker", "ps", "--all", "--quiet"]);
    if (local) return containers;
    // On a node, a name may be that of a service, whose tasks have generated names.
    return [
      ...containers,
      ...(await listed(["docker", "ps", "--quiet", "--filter", `label=${SERVICE_LABEL}`])),
    ];
  };
  const bound = (command: readonly string[], signal?: AbortSignal) =>
    runner(command, signal ? undefined : TIMEOUT_MS, signal);
  const reads = new Map<string, Promise<string | undefined>>();
  return {
    runOrUndefined: (command, signal) => bound(command, signal).catch(() => undefined),
    readOrUndefined: (command) => {
      const key = JSON.stringify(command);
      const known = reads.get(key) ?? bound(command).catch(() => undefined);
      reads.set(key, known);
      return known;
    },
    outcome: (command, signal) =>
      bound(command, signal).then(
        (text) => ({ ok: true, text }),
        (error) => ({
          ok: false,
          text: `${error.stdout ?? ""}${error.stderr ?? ""}`.trim() || error.message,
        }),
      ),
    run: (command, timeoutMs = TIMEOUT_MS, input) => runner(command, timeoutMs, undefined, input),
    local,
    containers: once(async () =>
      containersByName(readContainers(await inspected(name, runner, "container", await wanted()))),
    ),
    networks: once(async () => {
      const ids = await listed(["docker", "network", "ls", "--quiet"]);
      const networks = readNetworks(await inspected(name, runner, "network", ids));
      return byName(await Promise.all(networks.map((network) => withGateway(network, runner))));
    }),
  };
}

/**
 * The network with the address of its bridge. After its very first start an engine reports the
 * subnet of docker0 but not its address, which the interface has all the same.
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

/** The host that runs this command, or the one whose engine its `docker` talks to. */
export const here = (containers?: readonly string[]): HostSession =>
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
  const version = await here().runOrUndefined([
    "docker",
    "version",
    "--format",
    "{{.Server.Version}}",
  ]);
  return version !== undefined;
}

/** Those of the objects that a host's engine has, as JSON. */
export function inspected(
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

/** The same sessions, whose commands end with the signal. */
export const bounded =
  (all: HostSessions, signal: AbortSignal): HostSessions =>
  (name) => {
    const session = all(name);
    return {
      ...session,
      runOrUndefined: (command) => session.runOrUndefined(command, signal),
      outcome: (command) => session.outcome(command, signal),
    };
  };
