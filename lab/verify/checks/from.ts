import { existsSync } from "node:fs";
import { hostOfSource, isHost, type Source, type Target } from "../../../stacks/checks/fields.ts";
import { LabError } from "../../hosts/errors.ts";
import { readInterfaces } from "../../hosts/interfaces.ts";
import { needsRoot, netnsExec, netnsExecOfContainer } from "../../hosts/netnsExec.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { networkOf, running } from "../../hosts/required.ts";
import type { CommandOutcome, HostSession, HostSessions } from "../../hosts/session.ts";

/** What a probe found: whether the check's title is true, and the fact that decided it. */
export interface ProbeResult {
  readonly passed: boolean;
  readonly actual: string;
}

/** Exit codes of a shell if a command is not executable or not found. */
export const NOT_RUN = ["126", "127"];

/** The address of a target at this moment. */
export async function addressOf(sessions: HostSessions, target: Target): Promise<string> {
  if ("address" in target) {
    if (target.of !== undefined) await running(sessions(target.on), target.of);
    return target.address;
  }
  if ("gateway" in target) {
    const { gateway, bridge } = await networkOf(sessions(target.on), target.gateway);
    if (gateway === undefined)
      throw new ProbeError(`the bridge ${bridge} of the network ${target.gateway} has no address`);
    return gateway;
  }
  const { addresses, details } = await running(sessions(target.on), target.container);
  // Of several networks, the network that the container was created on.
  const address =
    addresses[details.networkMode] || Object.values(addresses).find((each) => each !== "");
  if (!address) throw new ProbeError(`the container ${target.container} has no address`);
  return address;
}

/** Whether a command runs inside the container, or only in its network namespace. */
export type ExecMode = "container" | "network";

/** What a command printed there; undefined when it failed. */
export async function runFrom(
  sessions: HostSessions,
  source: Source,
  command: readonly string[],
  by: ExecMode = "container",
): Promise<string | undefined> {
  const { ok, text } = await sayFrom(sessions, source, command, by);
  return ok ? text : undefined;
}

/** Like {@link runFrom}, but also returns the output of a failed command. */
export async function sayFrom(
  sessions: HostSessions,
  source: Source,
  command: readonly string[],
  by: ExecMode = "container",
): Promise<CommandOutcome> {
  const session = sessions(hostOfSource(source));
  if (isHost(source)) return session.outcome(command);
  if ("namespace" in source) {
    await reachable(session, source.namespace);
    return session.outcome([...netnsExec(source.namespace), ...command]);
  }
  const container = await running(session, source.container);
  const enter = by === "network" ? netnsExecOfContainer(session, container) : undefined;
  // The kernel still answers for a paused container, but its programs are frozen.
  if (!enter && container.paused)
    throw new ProbeError(`the container ${source.container} is paused`);
  return session.outcome([...(enter ?? ["docker", "exec", container.name]), ...command]);
}

async function reachable(session: HostSession, namespace: string): Promise<void> {
  const file = `/var/run/netns/${namespace}`;
  const { local } = session;
  const there = local
    ? existsSync(file)
    : (await session.runOrUndefined(["test", "-e", file])) !== undefined;
  if (!there) throw new ProbeError(`there is no network namespace ${namespace}`);
  if (needsRoot(session)) throw new LabError("only root can inspect a network namespace");
}

/** The interfaces there, by name, each with its state and addresses. */
export async function interfacesAt(
  sessions: HostSessions,
  at: Source,
): Promise<ReadonlyMap<string, string>> {
  const text = await runFrom(sessions, at, ["ip", "-j", "address", "show"], "network");
  if (text === undefined)
    throw new ProbeError("cannot list the interfaces: the ip command failed there");
  return readInterfaces(text);
}
