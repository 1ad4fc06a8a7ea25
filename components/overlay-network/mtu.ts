import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../host-script/HostScript.ts";

/** An error message if the MTU between hosts is invalid; 0 stands for none. */
export const mtuProblem = (mtu: number): string | undefined =>
  mtu === 0 || (Number.isInteger(mtu) && mtu >= 576 && mtu <= 65_485)
    ? undefined
    : `expected an MTU of 576 to 65485 bytes, got ${mtu}`;

/** A host of a network that another one creates. */
interface OtherHost {
  readonly host: Host;
  /** Known once its engine advertises an address. */
  readonly joined: pulumi.Input<string>;
}

/** The variables of mtu.sh. Hosts that Pulumi creates share one LAN, so they are not asked. */
export function mtuVariables(
  name: string,
  mtu: pulumi.Output<number>,
  others: readonly OtherHost[],
  opts: pulumi.CustomResourceOptions,
) {
  const script = new URL("hostMtu.sh", import.meta.url);
  const found = others.flatMap(({ host, joined: JOINED }, index) => {
    if (host.kind === "ssh" && host.resource) return [];
    const args = { host, script, variables: { JOINED }, expected: "[0-9]+|unknown" };
    return new HostScript(`${name}-mtu-${index + 1}`, args, { ...opts, retainOnDelete: true })
      .stdout;
  });
  return {
    MTU: mtu.apply((size) => (size === 0 ? "" : String(size))),
    OTHER_MTUS: pulumi.all(found).apply((all) => all.join(" ")),
  };
}
