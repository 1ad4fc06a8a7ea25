import { setImmediate } from "node:timers/promises";
import type * as pulumi from "@pulumi/pulumi";
import { isPlain } from "../../internal/pulumi/checked.ts";
import { isLab, recoverCommand, upCommand } from "../../internal/pulumi/commandLines.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { connection, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { keyOf } from "../../internal/shell/sshOptions.ts";
import { sessionFor } from "../../internal/ssh/sessions.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { Host, SshHost } from "../machines/host.ts";
import { isAway, knockIn, loginOn } from "../machines/knock.ts";
import { endpointOf, type Machine, nameOfMachine } from "../machines/recorded.ts";
import { expectedTraces, showsTrace, TRACES } from "../machines/traces.ts";
import { askHost } from "./ask.ts";
import { checkOnce, checks } from "./checkOnce.ts";
import { identityProblem, RESOURCE_ADVICE } from "./identity.ts";

// Stops an update that would take a new machine for the recorded machine, or delete from a dead
// machine. Labs are exempt, because their wrapper of `pulumi` adapts the state to the hosts.

const knock = (machine: Machine) => knockIn(sessionFor(loginOn(machine)));

export const warnOnce = (warning: string, resource?: pulumi.Resource): Promise<void> =>
  checkOnce(warning, () => logWarning(forTerminal(warning), resource).then(() => undefined));

/**
 * Resolves once all checks that have begun have passed, so that a refusal of one host also keeps
 * the other hosts unchanged. A check begins only when its login is known, and so cannot deadlock.
 */
export async function allMachinesAccepted(): Promise<void> {
  if (!connection()) return;
  await recordedState();
  await setImmediate();
  await Promise.all(checks().values());
}

/** `vmUrn` is set if the program creates the machine. */
export function ifLostAdvice(name: string, vmUrn?: string): string {
  const command = vmUrn ? upCommand("--replace", vmUrn) : recoverCommand("--lost", name);
  return `If that machine is lost for good, run: ${command}`;
}

/** Throws if a machine from which Pulumi is about to delete does not answer. */
export function refuseIfDead(machine: Machine): Promise<void> {
  return checkOnce(`dead ${endpointOf(machine)} ${machine.hostKey}`, async () => {
    if (isLab()) return undefined;
    const response = await knock(machine);
    if (!isAway(response)) return undefined;
    const name = nameOfMachine(machine, await recordedState());
    return (
      `this update would delete from the former machine of ${name}, which does not answer: ` +
      `${response.reason}\nStart that machine. ${ifLostAdvice(name)}`
    );
  });
}

/** Throws if the recorded machine would count as another machine. */
export async function refuseMistakenIdentity(
  host: Host,
  recorded: Machine | undefined,
): Promise<void> {
  if (!isComparable(host) || !recorded?.hostKey || recorded.identity === undefined) return;
  const { host: address, hostKey } = host.connection;
  const now = await valueIfKnown({ address, hostKey, identity: host.identity });
  if (!now) return warnOfUnknownAddress(host, recorded);
  const problem = identityProblem(recorded, now, !isPlain(address));
  if (problem) await checkOnce(problem, async () => problem);
}

/** The update can refuse the new address only after Pulumi has replaced the VM. */
async function warnOfUnknownAddress(host: SshHost, recorded: Machine): Promise<void> {
  if (host.identity !== undefined || isLab()) return;
  if ((await valueIfKnown(host.connection.host)) !== undefined) return;
  const name = nameOfMachine(recorded, await recordedState());
  const warning = `the address of ${name} may change, and would then mean another machine. ${RESOURCE_ADVICE}`;
  await warnOnce(warning);
}

const isComparable = (host: Host): host is SshHost =>
  host.kind === "ssh" && !host.resource && !host.gone;

/** Throws if a resource cannot get from its recorded machine to its declared host. */
export async function refuseChangedMachine(
  host: Host,
  recorded: Machine | undefined,
): Promise<void> {
  if (!isComparable(host) || !recorded?.hostKey || isLab()) return;
  const now = await valueIfKnown({ ...host.connection, jump: host.jump, slowness: host.slowness });
  if (!now || keyOf(now) === recorded.hostKey) return;
  const { identity } = recorded;
  if (identity !== undefined && identity !== (host.identity ?? now.host))
    return refuseIfDead(recorded);
  // Without the recorded identity, a living former machine may be the start of a regular move.
  if (identity === undefined && !isAway(await knock(recorded))) return;
  await checkOnce(`other ${recorded.hostKey} ${keyOf(now)}`, () =>
    otherMachineProblem(host, now.host, recorded),
  );
}

async function otherMachineProblem(
  host: SshHost,
  address: string,
  recorded: Machine,
): Promise<string | undefined> {
  const state = await recordedState();
  const expected = expectedTraces(recorded, state);
  if (expected.length === 0) return undefined;
  const isSame = showsTrace((await askHost(host, TRACES)) ?? "", expected);
  if (isSame === true) return undefined;

  const name = nameOfMachine(recorded, state);
  if (isSame instanceof Error)
    return (
      `${name} has a new host key, and ${address} cannot show that it is the recorded machine: ` +
      `${isSame.message}\n${ifLostAdvice(name)}`
    );
  const fact = `${name} is another machine now: ${address} has a new host key, and nothing of this stack`;
  if ((await knock(recorded)).kind !== "answers")
    return `${fact}\nTo forget the former machine, run: ${recoverCommand("--lost", name)}`;
  return (
    `${fact}\nThe former machine still answers at ${recorded.address}. To move, add the new machine ` +
    "as a further host. Or back the data up, turn the former machine off, and run: " +
    recoverCommand("--lost", name)
  );
}
