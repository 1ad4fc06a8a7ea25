import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../host/HostScript.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import { type Identity, ownerOf } from "../internal/util/identity.ts";

export interface AddressReservationArgs {
  /** The host on which the `docker` command runs to query the engine. */
  readonly host: Host;
  /**
   * The environment that owns the reservation. Networks and containers that carry this
   * environment's labels do not count as conflicts.
   */
  readonly identity: Identity;
  /** The IPv4 subnets to reserve, in CIDR notation. */
  readonly subnets: pulumi.Input<pulumi.Input<string>[]>;
  /** The TCP ports to reserve on the host, as `ADDRESS:PORT`. */
  readonly ports: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * The configuration setting that each reserved subnet and port comes from, as `SETTING VALUE`.
   * Moving a subnet or port from one setting to another in a single update is refused, because
   * Pulumi deletes the old network or container too late to free that subnet or port. This check
   * works only if `host` is the workstation.
   * @default - no such check
   */
  readonly settings?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Host interfaces that belong to the owner. Routes through these interfaces do not count as
   * conflicts.
   * @default - none
   */
  readonly interfaces?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * The Docker object names to reserve, as `container/NAME`, `network/NAME` or `volume/NAME`.
   * @default - none
   */
  readonly names?: pulumi.Input<pulumi.Input<string>[]>;
}

/**
 * Verifies that subnets, ports and names are free before anything is created. The update fails,
 * with an error that names the conflict, in these cases:
 *
 * - A subnet overlaps another Docker network, or a route, policy rule or address of the host.
 * - A process already listens on a port.
 * - No interface of the host has the address on which a port is to be published.
 * - A name belongs to a Docker object that lacks the owner's labels.
 *
 * Resources that use the reserved values must depend on this component. The check runs when the
 * reservation is created or changed; Docker itself rejects conflicts that arise later. Routes and
 * ports are checked only if the engine runs on `host`.
 */
export class AddressReservation extends pulumi.ComponentResource {
  constructor(name: string, args: AddressReservationArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:AddressReservation", name, {}, componentOptions(opts));

    new HostScript(
      name,
      {
        host: args.host,
        script: new URL("scripts/reservation.sh", import.meta.url),
        variables: {
          ...OwnerRecord.write({ owner: ownerOf(args.identity) }),
          INTERFACES: joined(args.interfaces, " "),
          SUBNETS: joined(args.subnets, " "),
          PORTS: joined(args.ports, " "),
          SETTINGS: joined(args.settings, "\n"),
          NAMES: joined(args.names, " "),
        },
        previousOutput: args.host.kind === "local",
      },
      childOptions(opts, { parent: this }),
    );

    this.registerOutputs({});
  }
}

const joined = (
  texts: pulumi.Input<pulumi.Input<string>[]> = [],
  separator: string,
): pulumi.Output<string> => pulumi.output(texts).apply((known) => known.join(separator));
