import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../host/HostScript.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { stackOwner } from "../internal/pulumi/ownLabels.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import { cableProblem, networkOf, withoutPrefix } from "../internal/util/cidr.ts";
import { interfaceNameProblem } from "../internal/util/kernelNames.ts";
import { reservedProblem } from "../internal/util/ranges.ts";

/** One end of a veth pair. */
export interface VethEnd {
  /** The name of the network namespace that this end of the pair is in. */
  readonly namespace: pulumi.Input<string>;
  /** Name of the interface, at most 15 bytes (IFNAMSIZ in netdevice(7)). */
  readonly interface: pulumi.Input<string>;
  /**
   * IPv4 address with prefix length, for example `192.168.1.1/24`. Both ends must be in the same
   * subnet.
   */
  readonly address: pulumi.Input<string>;
}

export interface VethPairArgs {
  /**
   * The host of both namespaces. Scripts on this host must run as root.
   * @default - the host that runs Pulumi
   */
  readonly host?: Host;
  /** The two ends of the veth pair. */
  readonly ends: readonly [VethEnd, VethEnd];
  /**
   * MTU of both ends, in bytes, 68 to 65535 (RFC 791).
   * @default 1500
   */
  readonly mtu?: pulumi.Input<number>;
}

const MTU = { least: 68, most: 65_535, usual: 1_500 };

/**
 * A veth pair between two network namespaces. Both ends are up and have an address, and packets
 * sent into one end come out of the other end (veth(4)). Changing an address or the MTU updates the
 * pair in place. Changing an interface's name replaces the pair.
 *
 * @example
 * ```ts
 * import { NetworkNamespace, VethPair } from "dockernet";
 *
 * const { namespace: a } = new NetworkNamespace("test1", { namespace: "test1" });
 * const { namespace: b } = new NetworkNamespace("test2", { namespace: "test2" });
 * new VethPair("cable", {
 *   ends: [
 *     { namespace: a, interface: "veth1", address: "192.168.1.1/24" },
 *     { namespace: b, interface: "veth2", address: "192.168.1.2/24" },
 *   ],
 * });
 * ```
 */
export class VethPair extends pulumi.ComponentResource {
  /** Interface names of the two ends. Known once both ends are up. */
  readonly interfaces: pulumi.Output<[string, string]>;
  /** IPv4 addresses of the two ends, without prefix length. Known once both ends are up. */
  readonly addresses: pulumi.Output<[string, string]>;

  constructor(name: string, args: VethPairArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:VethPair", name, {}, componentOptions(opts));
    const [a, b] = args.ends;
    const interfaces = checked(this, [a.interface, b.interface] as const, (names) =>
      names.map(interfaceNameProblem).find(Boolean),
    );
    const addresses = checked(
      this,
      [a.address, b.address] as const,
      (both) =>
        cableProblem(both) ??
        both.map((each) => reservedProblem(withoutPrefix(each))).find(Boolean),
    );
    const mtu = checked(this, args.mtu ?? MTU.usual, mtuProblem);

    const script = new HostScript(
      name,
      {
        host: args.host,
        script: new URL("scripts/veth.sh", import.meta.url),
        variables: {
          A_NAMESPACE: a.namespace,
          A_NAME: interfaces[0],
          A_ADDRESS: addresses[0],
          B_NAMESPACE: b.namespace,
          B_NAME: interfaces[1],
          B_ADDRESS: addresses[1],
          NETWORK: addresses[0].apply(networkOf),
          MTU: mtu.apply(String),
          ...OwnerRecord.write({ owner: stackOwner() }),
        },
        identity: ["A_NAMESPACE", "A_NAME", "B_NAMESPACE", "B_NAME"],
      },
      childOptions(opts, { parent: this }),
    );

    this.interfaces = pulumi
      .all([interfaces, script.done])
      .apply(([[one, other]]): [string, string] => [one, other]);
    this.addresses = pulumi
      .all([addresses, script.done])
      .apply(([[one, other]]): [string, string] => [withoutPrefix(one), withoutPrefix(other)]);
    this.registerOutputs({ interfaces: this.interfaces, addresses: this.addresses });
  }
}

const mtuProblem = (mtu: number): string | undefined =>
  Number.isInteger(mtu) && mtu >= MTU.least && mtu <= MTU.most
    ? undefined
    : `expected an MTU of ${MTU.least} to ${MTU.most} bytes, got ${mtu}`;
