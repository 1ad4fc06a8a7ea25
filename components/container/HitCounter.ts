import * as pulumi from "@pulumi/pulumi";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { valueIfKnown } from "../internal/pulumi/sdk.ts";
import { LAB_CONTAINER_DEFAULTS } from "./args/labDefaults.ts";
import { Container, type Publish } from "./Container.ts";
import { REDIS, WEB } from "./hit-counter/services.ts";
import { dataVolume } from "./volume/dataVolume.ts";

export interface HitCounterArgs {
  /** Name of the user-defined network for both containers. */
  readonly network: pulumi.Input<string>;
  /** Ids of the images for the redis container and the web container. */
  readonly images: { readonly redis: pulumi.Input<string>; readonly web: pulumi.Input<string> };
  /**
   * Names on the engine of the two containers, and of the volume that stores the hit count. The
   * update fails if the engine already has a volume of that name from another owner.
   */
  readonly names: {
    readonly redis: pulumi.Input<string>;
    readonly web: pulumi.Input<string>;
    readonly volume: pulumi.Input<string>;
  };
  /**
   * The host address and host port at which the web container is published. The redis container is
   * never published.
   * @default - none
   */
  readonly publish?: Pick<Publish, "address" | "port">;
  /**
   * Labels of both containers. The volume gets these labels only when the volume is created.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Fixed IPv4 addresses of the redis container and the web container on the network.
   * @internal
   */
  readonly addresses?: { readonly redis?: string; readonly web?: string };
  /**
   * If set, the web container runs on a different engine than the redis container.
   * @internal
   */
  readonly acrossHosts?: {
    /**
     * A resource that the redis container depends on. The redis volume does not depend on this
     * resource.
     */
    readonly redisAfter: pulumi.Resource | undefined;
    /** Labels of the web container, used instead of the `HitCounter` component's `labels`. */
    readonly webLabels: Record<string, string>;
    /**
     * Pulumi resource options that place the web container on its own engine, used instead of the
     * `HitCounter` component's options.
     */
    readonly webOptions: pulumi.ComponentResourceOptions;
  };
}

/**
 * A web application that counts its visits in redis: a published front end, and a back end that
 * only containers can reach. The hit count is stored on a volume, so the count survives the loss of
 * either container. Destroying the stack deletes the volume.
 *
 * @example
 * ```ts
 * import { BridgeNetwork, HitCounter, packagedImage, ServiceImage } from "dockernet";
 *
 * const { networkName: network } = new BridgeNetwork("net", { networkName: "hits", subnet: "172.30.6.0/24" });
 * const redis = new ServiceImage("redis", { source: { reference: "redis:7.2-alpine" } }).imageId;
 * const web = new ServiceImage("web", { source: packagedImage("web") }).imageId;
 * const names = { redis: "hits-redis", web: "hits-web", volume: "hits" };
 * new HitCounter("hits", { network, images: { redis, web }, names, publish: { port: 5000 } });
 * ```
 */
export class HitCounter extends pulumi.ComponentResource {
  /** The redis container. The container's outputs are known once redis responds. */
  readonly redis: Container;
  /**
   * The web application's container. The container's outputs are known once the application
   * responds and can reach redis.
   */
  readonly web: Container;

  constructor(name: string, args: HitCounterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:HitCounter", name, {}, componentOptions(opts));
    const { network, labels, acrossHosts } = args;

    const hits = dataVolume(
      this,
      `${name}-hits`,
      {
        volumeName: args.names.volume,
        containerName: args.names.redis,
        labels,
        source: { resource: name, argument: "names.volume" },
      },
      opts,
    );
    this.redis = new Container(
      `${name}-redis`,
      {
        containerName: args.names.redis,
        aliases: [REDIS.host],
        image: args.images.redis,
        network,
        address: args.addresses?.redis,
        command: [...REDIS.command],
        healthcheck: REDIS.healthcheck,
        capabilities: [...REDIS.capabilities],
        volume: { name: hits.name, path: REDIS.data },
        labels,
        ...LAB_CONTAINER_DEFAULTS,
      },
      childOptions(opts, { parent: this, dependsOn: acrossHosts?.redisAfter }),
    );
    this.web = new Container(
      name,
      {
        containerName: args.names.web,
        aliases: ["web"],
        image: args.images.web,
        network,
        address: args.addresses?.web,
        publish: args.publish && { ...args.publish, containerPort: WEB.port },
        healthcheck: WEB.healthcheck,
        environment: WEB.environment,
        labels: acrossHosts?.webLabels ?? labels,
        ...LAB_CONTAINER_DEFAULTS,
      },
      acrossHosts
        ? pulumi.mergeOptions(acrossHosts.webOptions, {
            parent: this,
            dependsOn: onceReady(this.redis),
          })
        : childOptions(opts, { parent: this, dependsOn: this.redis }),
    );

    this.registerOutputs({ redisName: this.redis.containerName, webName: this.web.containerName });
  }
}

/**
 * Returns a `dependsOn` value that waits until a container on another host is ready, but records no
 * dependency. With a recorded dependency, the loss of that host would also remove the dependent
 * resources from the Pulumi state.
 */
const onceReady = (container: Container): Promise<pulumi.Resource[]> =>
  valueIfKnown(container.containerId).then(() => []);
