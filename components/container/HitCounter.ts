import * as pulumi from "@pulumi/pulumi";
import type { Host, SshHost } from "../host/machines/host.ts";
import { optionsOnHost } from "../host/optionsOnHost.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { refusal, valueIfKnown } from "../internal/pulumi/sdk.ts";
import { LAB_CONTAINER_DEFAULTS } from "./args/labDefaults.ts";
import { Container, type Publish } from "./Container.ts";
import { defaultNames } from "./hit-counter/names.ts";
import { REDIS, WEB } from "./hit-counter/services.ts";
import { declareVolumeOf } from "./hit-counter/volume.ts";
import { dataVolume } from "./volume/dataVolume.ts";

export interface HitCounterArgs {
  /**
   * The host of the web container, as for a {@link Container}.
   * @default - the engine of the component's provider
   */
  readonly host?: Host;
  /**
   * The host of the redis container and its volume. Another host than `host` needs an overlay as
   * `network`.
   * @default - `host`
   */
  readonly redisHost?: SshHost;
  /** Name of the user-defined network for both containers. */
  readonly network: pulumi.Input<string>;
  /** The images of the redis container and the web container, as for a {@link Container}. */
  readonly images: { readonly redis: pulumi.Input<string>; readonly web: pulumi.Input<string> };
  /**
   * Names on the engine of the two containers, and of the volume that stores the hit count. The
   * update fails if the engine already has a volume of that name from another owner.
   * @default - `PROJECT-STACK-NAME`, with `-redis` and `-web` for the containers. A deployed counter
   * keeps the names that it has
   */
  readonly names?: {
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
   * The place of the web container in a lab, which has its own connections to the engines.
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
 * new HitCounter("hits", { network, images: { redis, web }, publish: { port: 5000 } });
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
    const placed = optionsOnHost(args.redisHost ?? args.host, opts);
    super("dockernet:index:HitCounter", name, {}, componentOptions(placed));
    const { network, labels } = args;
    const names = args.names ?? defaultNames(this, name);
    const webOptions = args.acrossHosts?.webOptions ?? optionsOnOtherHost(this, args, opts);

    const isAccepted = Promise.resolve().then(() =>
      declareVolumeOf(this.redis, `${name}-redis`, names),
    );
    const hits = dataVolume(
      this,
      `${name}-hits`,
      {
        volumeName: gated(names.volume, isAccepted),
        containerName: names.redis,
        labels,
      },
      placed,
    );
    this.redis = new Container(
      `${name}-redis`,
      {
        containerName: names.redis,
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
      childOptions(placed, { parent: this, dependsOn: args.acrossHosts?.redisAfter }),
    );
    this.web = new Container(
      name,
      {
        containerName: names.web,
        aliases: ["web"],
        image: args.images.web,
        network,
        address: args.addresses?.web,
        publish: args.publish && { ...args.publish, containerPort: WEB.port },
        healthcheck: WEB.healthcheck,
        environment: WEB.environment,
        labels: args.acrossHosts?.webLabels ?? labels,
        ...LAB_CONTAINER_DEFAULTS,
      },
      webOptions
        ? pulumi.mergeOptions(webOptions, {
            parent: this,
            dependsOn: onceReady(this.redis),
          })
        : childOptions(placed, { parent: this, dependsOn: this.redis }),
    );

    this.registerOutputs({ redisName: this.redis.containerName, webName: this.web.containerName });
  }
}

/** Returns the options of the web container, if that container is on another host than redis. */
function optionsOnOtherHost(
  counter: HitCounter,
  { host, redisHost }: HitCounterArgs,
  opts: pulumi.ComponentResourceOptions | undefined,
): pulumi.ComponentResourceOptions | undefined {
  if (!redisHost || redisHost === host) return undefined;
  if (host?.kind !== "ssh") throw refusal("redisHost needs a host of kind ssh as host", counter);
  return optionsOnHost(host, childOptions(opts, {}));
}

/**
 * Returns a `dependsOn` value that waits until a container on another host is ready, but records no
 * dependency. With a recorded dependency, the loss of that host would also remove the dependent
 * resources from the Pulumi state.
 */
const onceReady = (container: Container): Promise<pulumi.Resource[]> =>
  valueIfKnown(container.containerId).then(() => []);
