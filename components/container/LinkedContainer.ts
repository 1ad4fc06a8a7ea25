import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../host/HostScript.ts";
import { vmOf } from "../host/machines/host.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { ownLabels } from "../internal/pulumi/ownLabels.ts";
import { labelLines } from "../internal/util/labelLines.ts";

export interface LinkedContainerArgs {
  /**
   * The host whose `docker` command reaches the engine. The engine must be older than 30.0.
   * @default - the host that runs Pulumi
   */
  readonly host?: Host;
  /** The container's name on the engine. */
  readonly containerName: pulumi.Input<string>;
  /**
   * The container's hostname.
   * @default - the container's name
   */
  readonly hostname?: pulumi.Input<string>;
  /** The id of the image that the container runs. */
  readonly image: pulumi.Input<string>;
  /**
   * The id of the container to link to, which must be on the default bridge. If the target
   * container is recreated, this container is recreated too.
   */
  readonly target: pulumi.Input<string>;
  /** The hostname under which this container resolves the target container. */
  readonly alias: pulumi.Input<string>;
  /**
   * The container's labels, which serve as its owner mark. The update fails if a container with the
   * same name already exists without these labels.
   * @default - `dockernet.project` and `dockernet.stack` of the program
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

/**
 * A container on the default bridge with a legacy link to another container, like
 * `docker run --link`. A link is an entry in /etc/hosts, and works in one direction only. The
 * Docker provider no longer supports links, so this component runs the docker command. Engines from
 * 30.0 on do not support links at all. On a user-defined network, container names resolve without
 * links.
 *
 * @example
 * ```ts
 * import { Container, LinkedContainer, packagedImage, ServiceImage } from "dockernet";
 *
 * const { imageId: image } = new ServiceImage("box", { source: packagedImage("box") });
 * const server = new Container("server", { containerName: "server", image, network: "bridge" });
 * new LinkedContainer("client", { containerName: "client", image, target: server.containerId, alias: "server" });
 * ```
 */
export class LinkedContainer extends pulumi.ComponentResource {
  /** The container's id. Known once the container runs. */
  readonly containerId: pulumi.Output<string>;
  /** The container's name on the engine. Known once the container runs. */
  readonly containerName: pulumi.Output<string>;

  constructor(name: string, args: LinkedContainerArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:LinkedContainer", name, {}, componentOptions(opts));

    const script = new HostScript(
      name,
      {
        host: args.host,
        script: new URL("linked/linked.sh", import.meta.url),
        variables: {
          NAME: args.containerName,
          HOST_NAME: args.hostname ?? args.containerName,
          IMAGE: args.image,
          TARGET: args.target,
          ALIAS: args.alias,
          LABELS: ownLabels(args.labels).apply(labelLines),
        },
        // Docker cannot change these settings on an existing container, so any change replaces the
        // container.
        identity: ["NAME", "LABELS", "HOST_NAME", "IMAGE", "TARGET", "ALIAS"],
        // The target's replacement on a new VM would run `down` on the former VM, which may be dead.
        ...(vmOf(args.host) && { livesOn: [] }),
        determinedBy: [],
        expected: "[0-9a-f]{64}",
      },
      childOptions(opts, { parent: this }),
    );

    this.containerId = script.stdout;
    this.containerName = gated(args.containerName, script.done);
    this.registerOutputs({ containerId: this.containerId, containerName: this.containerName });
  }
}
