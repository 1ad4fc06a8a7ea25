import type * as pulumi from "@pulumi/pulumi";
import { recordedAs } from "../lib/pulumi/recorded.ts";
import { perRun, refusal, valueIfKnown } from "../lib/pulumi/sdk.ts";
import type { Host } from "./host.ts";
import type { LastRun } from "./lastRun.ts";
import { keyOf } from "./sshOptions.ts";

// Pulumi knows a machine by its `identity`, or else by its SSH address. A new value replaces
// everything on the machine, although the host key may show that the machine is the same.

export interface Machine {
  readonly address: string;
  readonly hostKey: string;
  readonly identity?: string | undefined;
}

/**
 * Returns an error message if the recorded machine would count as another machine. A change from
 * one explicit identity to another is deliberate.
 */
export function identityProblem(recorded: Machine, now: Machine): string | undefined {
  const formerId = recorded.identity ?? recorded.address;
  if (keyOf(recorded) !== keyOf(now) || formerId === (now.identity ?? now.address))
    return undefined;
  if (now.identity !== undefined && formerId !== recorded.address) return undefined;
  return (
    `the host at ${now.address} has the host key of ${formerId}, but would count as another machine, ` +
    "so everything on the host would be replaced. " +
    `Add this line to the host, beside connection:\n  identity: ${JSON.stringify(formerId)},\n` +
    "If the host is a clone, give the clone a host key of its own"
  );
}

/** All resources of a host throw the same error object, so that Pulumi prints the error once. */
const refusals = perRun(() => new Map<string, Error>());

export async function refuseIfSameMachine(host: Host, recorded: Machine): Promise<void> {
  if (host.kind === "local" || host.resource || host.gone) return;
  const { host: address, hostKey } = host.connection;
  const now = await valueIfKnown({ address, hostKey, identity: host.identity });
  const problem = now && identityProblem(recorded, now);
  if (!problem) return;
  const error = refusals().get(problem) ?? refusal(problem);
  refusals().set(problem, error);
  throw error;
}

/** Compares a script's host with the machine of the script's last run. */
export async function refuseMistakenIdentity(host: Host, last: LastRun | undefined): Promise<void> {
  const { connection, triggers: [identity] = [], stdin = "" } = last ?? {};
  // The triggers of a host that Pulumi has managed do not begin with the host's identity.
  if (!connection?.hostKey || typeof identity !== "string" || /^MACHINE='/m.test(stdin)) return;
  await refuseIfSameMachine(host, {
    address: connection.host,
    hostKey: connection.hostKey,
    identity,
  });
}

/** Reads the machine of a `RemoteEngine` from the settings of its Docker provider in the state. */
export async function recordedMachineOfEngine(
  name: string,
  engine: pulumi.Resource | undefined,
): Promise<Machine | undefined> {
  type Settings = { readonly host: string; readonly sshOpts: unknown };
  const provider = await recordedAs<Settings>("pulumi:providers:docker", name, engine);
  const [, address] = /@([^@]+):\d+$/.exec(provider?.host ?? "") ?? [];
  const [hostKey] = /ssh-ed25519 [\w+/=]+/.exec(String(provider?.sshOpts)) ?? [];
  return address && hostKey ? { address, hostKey } : undefined;
}
