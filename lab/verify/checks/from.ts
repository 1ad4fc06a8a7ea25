import { existsSync } from "node:fs";
import { hostOfSource, isHost, type Source, type Target } from "../../../stacks/checks/fields.ts";
import { LabError } from "../../hosts/errors.ts";
import { readInterfaces } from "../../hosts/interfaces.ts";
import { needsRoot, netnsExec, netnsExecOfContainer } from "../../hosts/netnsExec.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { requireNetwork, requireRunningContainer } from "../../hosts/required.ts";
import type { CommandOutcome, HostSession, HostSessions } from "../../hosts/session.ts";

export interface ProbeResult {
  readonly passed: boolean;
  readonly actual: string;
}

/**
 * A shell exits with 126 if a command is not executable, and with 127 if a command is not found.
 */
export const COMMAND_NOT_RUN_CODES = ["126", "127"];

/**
 * Returns the current address of a check's target. Throws a ProbeError if the target has no
 * address.
 */
export async function addressOf(sessions: HostSessions, target: Target): Promise<string> {
  if ("address" in target) {
    if (target.of !== undefined) await requireRunningContainer(sessions(target.on), target.of);
    return target.address;
  }
  if ("gateway" in target) {
    const { gateway, bridge } = await requireNetwork(sessions(target.on), target.gateway);
    if (gateway === undefined)
      throw new ProbeError(`the bridge ${bridge} of the network ${target.gateway} has no address`);
    return gateway;
  }
  const { addresses, details } = await requireRunningContainer(
    sessions(target.on),
    target.container,
  );
  // If the container is on several networks, prefer the network that the container was created on.
  const address =
    addresses[details.networkMode] || Object.values(addresses).find((each) => each !== "");
  if (!address) throw new ProbeError(`the container ${target.container} has no address`);
  return address;
}

export type ExecMode = "container" | "network";

/**
 * Runs a command on a host, in a container or in a network namespace. Returns the command's output,
 * or undefined if the command fails.
 */
export async function runFrom(
  sessions: HostSessions,
  source: Source,
  command: readonly string[],
  mode: ExecMode = "container",
): Promise<string | undefined> {
  const { ok, text } = await commandOutcomeFrom(sessions, source, command, mode);
  return ok ? text : undefined;
}

/** Runs a command as {@link runFrom} does, but returns the output even if the command fails. */
export async function commandOutcomeFrom(
  sessions: HostSessions,
  source: Source,
  command: readonly string[],
  mode: ExecMode = "container",
): Promise<CommandOutcome> {
  const session = sessions(hostOfSource(source));
  if (isHost(source)) return session.outcome(command);
  if ("namespace" in source) {
    await assertCanEnterNamespace(session, source.namespace);
    return session.outcome([...netnsExec(source.namespace), ...command]);
  }
  const container = await requireRunningContainer(session, source.container);
  const enter = mode === "network" ? netnsExecOfContainer(session, container) : undefined;
  // The network namespace of a paused container still works, but `docker exec` does not, because
  // the container's processes are frozen.
  if (!enter && container.paused)
    throw new ProbeError(`the container ${source.container} is paused`);
  return session.outcome([...(enter ?? ["docker", "exec", container.name]), ...command]);
}

async function assertCanEnterNamespace(session: HostSession, namespace: string): Promise<void> {
  const file = `/var/run/netns/${namespace}`;
  const { local } = session;
  const exists = local
    ? existsSync(file)
    : (await session.runOrUndefined(["test", "-e", file])) !== undefined;
  if (!exists) throw new ProbeError(`there is no network namespace ${namespace}`);
  if (needsRoot(session)) throw new LabError("only root can inspect a network namespace");
}

/**
 * Returns the state and addresses of each network interface of a host, container or namespace,
 * keyed by interface name.
 */
export async function interfacesAt(
  sessions: HostSessions,
  at: Source,
): Promise<ReadonlyMap<string, string>> {
  const text = await runFrom(sessions, at, ["ip", "-j", "address", "show"], "network");
  if (text === undefined) throw new ProbeError("cannot list the interfaces: the ip command failed");
  return readInterfaces(text);
}
