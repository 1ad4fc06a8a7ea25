import type * as pulumi from "@pulumi/pulumi";
import { keyOf } from "../../internal/shell/sshOptions.ts";
import { storedAs } from "../../internal/state/fromSdk.ts";
import { DOCKER_PROVIDER } from "../../internal/state/resource.ts";
import { type Machine, machineOf } from "../machines/recorded.ts";

// Pulumi knows a machine by its `identity`, or else by its SSH address. A new value replaces
// everything on the machine, although the host key may show that the machine is the same.

type Known = Pick<Machine, "address" | "hostKey" | "identity">;

/**
 * Returns an error message if the recorded machine would count as another machine. A change from
 * one explicit identity to another is deliberate.
 */
export function identityProblem(
  recorded: Known,
  now: Known,
  isAddressAnOutput = false,
): string | undefined {
  const formerId = recorded.identity ?? recorded.address;
  if (keyOf(recorded) !== keyOf(now) || formerId === (now.identity ?? now.address))
    return undefined;
  if (now.identity !== undefined && formerId !== recorded.address) return undefined;
  const fact =
    `the host at ${now.address} has the host key of ${formerId}, but would count as another machine, ` +
    "so everything on the host would be replaced.";
  const line = `identity: ${JSON.stringify(formerId)},`;
  // A VM gets its injected key again, and under an `identity` the empty VM would count as the old one.
  if (isAddressAnOutput && now.address !== recorded.address)
    return `${fact} ${RESOURCE_ADVICE}\nOnly for a machine that the program does not create, add: ${line}`;
  return (
    `${fact} Add this line to the host, beside connection:\n  ${line}\n` +
    "If the host is a clone, give the clone a host key of its own"
  );
}

export const RESOURCE_ADVICE =
  "If this program creates the VM, add the VM's resource to the host, beside connection:\n  resource: VM,";

/** Reads the machine of a `RemoteEngine` from the settings of its Docker provider in the state. */
export async function recordedMachineOfEngine(
  name: string,
  engine: pulumi.Resource | undefined,
): Promise<Machine | undefined> {
  const provider = await storedAs(DOCKER_PROVIDER, name, engine);
  return provider && machineOf(provider);
}
