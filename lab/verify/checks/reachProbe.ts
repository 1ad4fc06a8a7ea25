import {
  type AskedOnEngine,
  connectCommand,
  EndProblem,
  type Endpoint,
  inNetworkOf,
  namedEndpoints,
  outcomeIn,
  outsideViolationsOf,
  ownEndpoints,
  PROBES,
  ProbeFailure,
  questionBetween,
  readEnd,
  routesOf,
  senderCommands,
  type Violation,
  violationsOf,
} from "../../../components/reachability/index.ts";
import type { ProbedContainer } from "../../../stacks/checks/fields.ts";
import type { CheckOf } from "../../../stacks/checks/kinds.ts";
import { LOCAL } from "../../../stacks/values/fields.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { requireRunningContainer } from "../../hosts/required.ts";
import type { HostSession, HostSessions } from "../../hosts/session.ts";
import { SessionEngine } from "../../hosts/sessionEngine.ts";

// Implements the checks of the lab `app` that test whether a container can open a TCP connection
// (`reaches`) or is kept from doing so (`blocked`). Reuses the probe of the component
// `Reachability`.

type ReachCheck = CheckOf<"reach">;

export interface Verdict {
  /**
   * The ways in which the tested connection is not open or blocked as the check expects. Empty if
   * the check passes.
   */
  readonly breaches: readonly Violation[];
  /** A text that lists each TCP connection that the sending container tried, with the outcome. */
  readonly tried: string;
}

/** Returns the id of the probe's image on a host. Throws a ProbeError if the state has no id. */
function probeImage(check: ReachCheck, on: string | undefined): string {
  const image = check.images?.[on ?? LOCAL];
  if (image !== undefined) return image;
  throw new ProbeError("the probe could not run: the last up has not brought its image");
}

async function runProbe(session: HostSession, command: string[]): Promise<string> {
  const { ok, text } = await session.outcome(command);
  if (ok) return text;
  // A probe that failed to run normally shows as a missing result for an address. A probe with no
  // addresses to try has no result that could be missing, so a failed exit code must throw too.
  const reason = text.split("\n").find((line) => /error/i.test(line)) ?? text;
  throw new ProbeError(`the probe could not run: ${reason}`);
}

/**
 * Connects to endpoints from a network namespace (`host` or `container:ID`) on the host `on`, and
 * returns the probe's output.
 */
type Connect = (
  on: string | undefined,
  network: string,
  label: string,
  to: readonly Endpoint[],
) => Promise<string>;

/**
 * Tests with real TCP connections whether a container's access to a target is open or blocked, as
 * the check expects. Throws a ProbeError if the probe cannot run.
 */
export async function probeReach(check: ReachCheck, sessions: HostSessions): Promise<Verdict> {
  const connect: Connect = async (on, network, label, endpoints) => {
    const command = inNetworkOf(network, probeImage(check, on), connectCommand(label, endpoints));
    return runProbe(sessions(on), command);
  };
  try {
    const { to } = check;
    if ("address" in to) return await probeOutside(check, to.address, sessions, connect);
    return await probeService(check, to, sessions, connect);
  } catch (error) {
    const isUnprobed = error instanceof ProbeFailure || error instanceof EndProblem;
    throw isUnprobed ? new ProbeError(error.message) : error;
  }
}

async function probeService(
  check: ReachCheck,
  to: ProbedContainer,
  sessions: HostSessions,
  connect: Connect,
): Promise<Verdict> {
  const { from, expect } = check;
  const question = await questionOf(check, to, sessions);
  const endpoints = [...namedEndpoints(question, expect), ...routesOf(question)];
  const image = probeImage(check, from.on);
  const commands = senderCommands(question, endpoints, question.senderId, image);
  const outputs = await Promise.all([
    connect(to.on, `container:${question.targetId}`, PROBES.target, ownEndpoints(question)),
    ...commands.map((command) => runProbe(sessions(from.on), command)),
  ]);
  const printed = outputs.join("\n");
  return {
    breaches: violationsOf(question, expect, printed),
    tried:
      outcomesOf(endpoints, printed) ||
      "the target has no address that is valid on the sender's host",
  };
}

/**
 * Tests a TCP connection to a target outside the application's containers: an address or a DNS name
 * from the user's settings.
 */
async function probeOutside(
  { from, port, expect }: ReachCheck,
  address: string,
  sessions: HostSessions,
  connect: Connect,
): Promise<Verdict> {
  const endpoint = { address, port };
  const { id } = await requireRunningContainer(sessions(from.on), from.container);
  const printed = await connect(from.on, `container:${id}`, PROBES.sender, [endpoint]);
  const needsHost = expect === "blocked" && outcomeIn(printed, PROBES.sender, endpoint) !== "open";
  const ofHost = needsHost ? await connect(from.on, "host", PROBES.target, [endpoint]) : "";
  const question = { from: from.container, endpoint };
  return {
    breaches: outsideViolationsOf(question, expect, `${printed}\n${ofHost}`),
    tried: outcomesOf([endpoint], printed),
  };
}

const outcomesOf = (endpoints: readonly Endpoint[], printed: string): string =>
  endpoints
    .map((each) => `${each.address}:${each.port} ${outcomeIn(printed, PROBES.sender, each)}`)
    .join(", ");

/** Reads both ends from their engines, as the component `Reachability` does. */
export async function questionOf(
  { from, port, name }: ReachCheck,
  to: ProbedContainer,
  sessions: HostSessions,
): Promise<AskedOnEngine> {
  const ofSender = new SessionEngine(sessions(from.on));
  const ofTarget = to.on === from.on ? ofSender : new SessionEngine(sessions(to.on));
  const endOf = async (engine: SessionEngine, { container, on, owner }: ProbedContainer) => {
    const { id } = await requireRunningContainer(sessions(on), container);
    if (owner) await requireRunningContainer(sessions(on), owner.container);
    return readEnd(engine, container, id);
  };
  const [sender, target] = await Promise.all([endOf(ofSender, from), endOf(ofTarget, to)]);
  return { ...(await questionBetween(sender, target, port)), name };
}
