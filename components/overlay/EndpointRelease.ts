import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../host/HostScript.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";

export interface EndpointReleaseArgs {
  /**
   * The host on which the `docker` command runs to reach the engine.
   * @default - the host that runs Pulumi
   */
  readonly host?: Host;
  /** Name of the Docker network to disconnect the containers from. */
  readonly network: pulumi.Input<string>;
  /**
   * Label of the containers to disconnect, as `key=value`; other containers stay on the network.
   */
  readonly label: pulumi.Input<string>;
  /** The container resources on the network, or their parent components. */
  readonly containers: readonly pulumi.Resource[];
}

/**
 * Disconnects containers from their network one at a time when the stack is destroyed, so that
 * Pulumi can then remove the containers in parallel. Docker up to 28.0 can miscount a network's
 * endpoints when several containers are removed at once, and then refuses to remove the network
 * until the engine restarts. Use this component for a network with many containers, which may be
 * {@link Container}s or resources of the Docker provider.
 *
 * @example
 * ```ts
 * import { BridgeNetwork, Container, EndpointRelease, packagedImage, ServiceImage } from "dockernet";
 *
 * const { networkName: network } = new BridgeNetwork("net", { networkName: "many", subnet: "172.30.7.0/24" });
 * const { imageId: image } = new ServiceImage("box", { source: packagedImage("box") });
 * const labels = { team: "networking" };
 * const names = Array.from({ length: 40 }, (_, index) => `box-${index}`);
 * const containers = names.map((name) => new Container(name, { containerName: name, image, network, labels }));
 * new EndpointRelease("release", { network, label: "team=networking", containers });
 * ```
 */
export class EndpointRelease extends pulumi.ComponentResource {
  constructor(name: string, args: EndpointReleaseArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:EndpointRelease", name, {}, componentOptions(opts));

    new HostScript(
      name,
      {
        host: args.host,
        script: new URL("endpoint/release.sh", import.meta.url),
        variables: { NETWORK: args.network, LABEL: args.label },
      },
      childOptions(opts, { parent: this, dependsOn: [...args.containers] }),
    );

    this.registerOutputs({});
  }
}
