import type * as pulumi from "@pulumi/pulumi";
import type { Limits, Logging, Mount, NetworkPlace, Publish, SecretFile } from "./containerParts.ts";

export interface ContainerArgs extends Limits {
  /** The container's name on the engine. */
  readonly containerName: pulumi.Input<string>;
  /**
   * The container's hostname. Not allowed on the network `host`, where it has the host's.
   * @default - the container's short id
   */
  readonly hostname?: pulumi.Input<string>;
  /**
   * The image: an id, such as {@link ServiceImage.imageId}, or a reference, such as `nginx:1.28-alpine`, which the engine pulls if it
   * does not have it. Another image behind the same tag is not noticed; {@link ServiceImage} keeps to a digest. The login to a
   * registry is `registryAuth` of `docker.Provider`.
   */
  readonly image: pulumi.Input<string>;
  /**
   * Network to join: `bridge` is the engine's default bridge, `none` no network, `host` the host's own (docker-run(1),
   * `--network`); any other value is the name of a user-defined network, such as {@link BridgeNetwork.networkName} or
   * {@link MacvlanNetwork.networkName}.
   */
  readonly network: pulumi.Input<string>;
  /**
   * IPv4 address on a user-defined network. The engine refuses one that another container has: keep it out of the network's
   * `ipRange`, from which the engine chooses the others.
   * @default - the engine chooses one
   */
  readonly address?: pulumi.Input<string>;
  /**
   * DNS aliases on a user-defined network, in addition to the container's name.
   * @default - its hostname, if set
   */
  readonly aliases?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Further user-defined networks to join, if `network` is one, too.
   * @default - none
   */
  readonly networks?: readonly NetworkPlace[];
  /**
   * Port to publish.
   * @default - none: it is reachable only at its own address
   */
  readonly publish?: Publish;
  /**
   * Further ports to publish.
   * @default - none
   */
  readonly ports?: readonly Publish[];
  /**
   * Health check: a command that exits 0 when the container is ready. Runs with `sh -c` inside the container, every
   * second until it passes, then twice a minute. If you remove it, a running container keeps it.
   * @default - ready when it has stayed up for 3 seconds
   */
  readonly healthcheck?: pulumi.Input<string>;
  /**
   * Whether the container is ready when the health check of its image (`HEALTHCHECK`) passes. Without this argument or a
   * `healthcheck`, that of the image is replaced.
   * @default false
   */
  readonly imageHealthcheck?: boolean;
  /**
   * Time to wait until the container is ready, in seconds.
   * @default 60
   */
  readonly healthTimeoutSec?: pulumi.Input<number>;
  /**
   * Seconds that a new container without a health check must stay up to be ready; 0 for a command that cannot fail.
   * @default 3
   */
  readonly stayUpSec?: number;
  /**
   * Whether the container does one job and ends, such as a migration. It is ready when it has ended with exit code 0; any other
   * code fails the `up`, also the next one, until the container is replaced. It runs again only when it is replaced.
   * @default false
   */
  readonly job?: boolean;
  /**
   * When the engine starts the container again after it has ended. Not for a job.
   * @default "unless-stopped"
   */
  readonly restart?: pulumi.Input<"no" | "on-failure" | "always" | "unless-stopped">;
  /**
   * Command and arguments.
   * @default - the image's command
   */
  readonly command?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Program that runs the command, and its first arguments.
   * @default - the image's entrypoint
   */
  readonly entrypoint?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * User that the command runs as: a name or an id, and optionally a group, such as `1000:1000`.
   * @default - the image's user
   */
  readonly user?: pulumi.Input<string>;
  /**
   * Folder in which the command starts.
   * @default - the image's
   */
  readonly workingDir?: pulumi.Input<string>;
  /**
   * Environment variables, in addition to the image's.
   * @default - none
   */
  readonly environment?: Readonly<Record<string, pulumi.Input<string>>>;
  /**
   * Kernel capabilities to add, such as `NET_ADMIN` (capabilities(7)).
   * @default - none
   */
  readonly capabilities?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Kernel capabilities to drop from those that the engine gives each container. An empty list keeps them all, which images that
   * were made for `docker run` may need.
   * @default ["ALL"]
   */
  readonly dropCapabilities?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Volume to mount: its name on the engine, and the path inside the container.
   * @default - none
   */
  readonly volume?: { readonly name: pulumi.Input<string>; readonly path: pulumi.Input<string> };
  /**
   * Further volumes, files and folders of the engine's host, and folders in memory.
   * @default - none
   */
  readonly mounts?: readonly Mount[];
  /**
   * Whether the container can write only to its mounts.
   * @default false
   */
  readonly readOnly?: pulumi.Input<boolean>;
  /**
   * Secrets, each a file in `/run/secrets` that every user of the container can read. They need a writable container.
   * @default - none
   */
  readonly secrets?: readonly SecretFile[];
  /**
   * DNS servers that the engine asks for names outside of its networks.
   * @default - those of the engine
   */
  readonly dns?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Lines for the container's `/etc/hosts`: the address of each name. `host-gateway` is the address of the engine's host.
   * @default - none
   */
  readonly extraHosts?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Where its output goes.
   * @default - the engine's setting
   */
  readonly logging?: Logging;
  /**
   * Labels of the container.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}
