import * as pulumi from "@pulumi/pulumi";
import { LAB_CONTAINER_DEFAULTS } from "../container/args/labDefaults.ts";
import { Container } from "../container/Container.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { hostAddress, hostProblem, parseCidr } from "../internal/util/cidr.ts";
import { interfaceNameProblem } from "../internal/util/kernelNames.ts";
import { portProblem } from "../internal/util/numbers.ts";
import { reservedProblem } from "../internal/util/ranges.ts";

export interface OutsideHostArgs {
  /**
   * Docker name of the container that holds the network namespace of the simulated outside host.
   */
  readonly containerName: pulumi.Input<string>;
  /** Id of the container's image, which must be built from images/box. */
  readonly image: pulumi.Input<string>;
  /** Name of the host's end of the veth pair, at most 15 bytes (IFNAMSIZ in netdevice(7)). */
  readonly interface: pulumi.Input<string>;
  /**
   * IPv4 subnet, in CIDR notation, of the veth pair between the engine's host and the simulated
   * outside host. The engine's host gets the first address, and the outside host gets the second
   * address.
   */
  readonly subnet: pulumi.Input<string>;
  /**
   * TCP port of the web server on the simulated outside host. The server responds with each
   * client's source address.
   * @default 8080
   */
  readonly port?: pulumi.Input<number>;
  /**
   * Owner mark, as `project/stack`. The mark is stored as the interface alias of the host's end of
   * the veth pair.
   * @default - no alias
   */
  readonly owner?: pulumi.Input<string>;
  /**
   * Labels of the container.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

const PORT = 8080;

/**
 * A simulated outside host: a network namespace that runs a web server and is connected to the
 * engine's host by a veth pair. The namespace has a route only to the subnet of the veth pair, so
 * the outside host can reply only to packets whose source address is the host's. A container holds
 * the namespace. That container uses the host's network, and has the capabilities NET_ADMIN to
 * create the veth pair and SYS_ADMIN to create the namespace (network_namespaces(7)). The veth pair
 * and the namespace are removed with the container.
 *
 * @example
 * ```ts
 * import { OutsideHost, packagedImage, ServiceImage } from "dockernet";
 *
 * const { imageId: image } = new ServiceImage("box", { source: packagedImage("box") });
 * const end = { interface: "veth-outside", subnet: "10.201.7.0/30" };
 * export const { address } = new OutsideHost("outside", { containerName: "outside", image, ...end });
 * ```
 */
export class OutsideHost extends pulumi.ComponentResource {
  /** IPv4 address of the simulated outside host. Known once that host's web server responds. */
  readonly address: pulumi.Output<string>;
  /**
   * IPv4 address of the engine's host on the veth pair, which is the address at which the simulated
   * outside host sees the engine's host. Known once the outside host's web server responds.
   */
  readonly gateway: pulumi.Output<string>;
  /** Name of the host's end of the veth pair. Known once the web server responds. */
  readonly interface: pulumi.Output<string>;

  constructor(name: string, args: OutsideHostArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:OutsideHost", name, {}, componentOptions(opts));
    const { owner } = args;
    const port = checked(this, args.port ?? PORT, (known) => portProblem("port", known));
    const cable = checked(
      this,
      { name: args.interface, subnet: args.subnet },
      ({ name, subnet }) =>
        interfaceNameProblem(name) ?? reservedProblem(subnet) ?? hostProblem(subnet, 2),
    );
    const gateway = cable.apply(({ subnet }) => hostAddress(subnet, 1));
    const address = cable.apply(({ subnet }) => hostAddress(subnet, 2));

    const container = new Container(
      name,
      {
        containerName: args.containerName,
        image: args.image,
        network: "host",
        command: pulumi.all([cable, port, owner]).apply(([{ name, subnet }, port, owner]) => {
          const ends = [1, 2].map(
            (index) => `${hostAddress(subnet, index)}/${parseCidr(subnet).subnetMask}`,
          );
          const command = ["outside.sh", name, ...ends, String(port)];
          if (owner !== undefined) command.push(owner);
          return command;
        }),
        capabilities: ["NET_ADMIN", "SYS_ADMIN"],
        healthcheck: pulumi.interpolate`curl -fsS -o /dev/null http://${address}:${port}/`,
        labels: args.labels,
        ...LAB_CONTAINER_DEFAULTS,
      },
      childOptions(opts, { parent: this }),
    );

    this.address = gated(address, container.containerId);
    this.gateway = gated(gateway, container.containerId);
    this.interface = gated(
      cable.apply(({ name }) => name),
      container.containerId,
    );
    this.registerOutputs({
      address: this.address,
      gateway: this.gateway,
      interface: this.interface,
    });
  }
}
