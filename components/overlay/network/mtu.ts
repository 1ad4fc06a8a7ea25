import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../../host/HostScript.ts";

/**
 * Returns an error message if the MTU between the hosts is out of range. 0 means that no MTU is
 * configured.
 */
export const mtuProblem = (mtu: number): string | undefined =>
  mtu === 0 || (Number.isInteger(mtu) && mtu >= 576 && mtu <= 65_485)
    ? undefined
    : `expected an MTU of 576 to 65485 bytes, got ${mtu}`;

interface OtherHost {
  readonly host: Host;
  /**
   * Any value that resolves once the host's engine advertises an address. The host's MTU is read
   * only after that.
   */
  readonly joined: pulumi.Input<string>;
}

/** Returns the variables of mtu.sh, and creates a script that reads each other host's MTU. */
export function mtuVariables(
  name: string,
  mtu: pulumi.Output<number>,
  others: readonly OtherHost[],
  opts: pulumi.CustomResourceOptions,
) {
  const script = new URL("hostMtu.sh", import.meta.url);
  const otherMtus: pulumi.Output<string>[] = [];
  for (const [index, { host, joined: JOINED }] of others.entries()) {
    const args = { host, script, variables: { JOINED }, expected: "[0-9]+|unknown" };
    const readMtu = new HostScript(`${name}-mtu-${index + 1}`, args, {
      ...opts,
      retainOnDelete: true,
    });
    otherMtus.push(readMtu.stdout);
  }
  return {
    MTU: mtu.apply((size) => (size === 0 ? "" : String(size))),
    OTHER_MTUS: pulumi.all(otherMtus).apply((all) => all.join(" ")),
  };
}
