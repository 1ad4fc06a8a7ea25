import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { reconnect } from "../container/args/networks.ts";
import { containerContextOf } from "../container/declare/context.ts";
import { containerOptions } from "../container/declare/options.ts";
import { dataVolume } from "../container/volume/dataVolume.ts";
import { appendToChain, lastInChain } from "../host/engine/dependencyChain.ts";
import { HostScript, type SshHost } from "../host/HostScript.ts";
import { SshKey } from "../host/SshKey.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { construct } from "../internal/pulumi/construct.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { labelList } from "../internal/pulumi/labels.ts";
import { readScript } from "../internal/shell/scriptText.ts";
import { wholeNumberProblem } from "../internal/util/numbers.ts";
import { nodeHosts } from "./node/nodeHosts.ts";

export interface PracticeNodeArgs {
  /** The container's name on the engine. */
  readonly containerName: pulumi.Input<string>;
  /**
   * The node's hostname, which the other nodes on the same network can resolve. The hostname is
   * also part of the resource names of the scripts that run on the node.
   * @default - the name of the resource
   */
  readonly hostname?: string;
  /**
   * The id of the image built from `images/node`: {@link ServiceImage.imageId}. An existing node
   * keeps the image that it was created from, even if this id changes.
   */
  readonly image: pulumi.Input<string>;
  /** Name of the network that serves as the nodes' LAN. */
  readonly network: pulumi.Input<string>;
  /** The node's IPv4 address on the LAN given by `network`. */
  readonly address: pulumi.Input<string>;
  /**
   * The name of the volume that holds the data of the node's engine and of etcd. The volume is
   * created and removed with the node. The update fails if a volume with this name already exists.
   * @default - the container's name
   */
  readonly volumeName?: pulumi.Input<string>;
  /** The SSH key that logs in to the node as root or as `lab`. The key must have a file. */
  readonly userKey: SshKey;
  /**
   * Time limit for the node to become ready, in seconds.
   * @default - 60 times `slowness`
   */
  readonly readyTimeoutSec?: number;
  /**
   * The factor, from 1 to 20, that multiplies the time limits for the node, such as those for SSH
   * logins and drift probes. Raise the factor if the nodes share a few processors with other work.
   * @default 1
   */
  readonly slowness?: number;
  /**
   * Labels of the container and its volume.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

/**
 * The Linux capabilities that systemd and the Docker engine inside a practice node need, in
 * addition to a container's default capabilities (docs/internals/design.md).
 */
export const CAPABILITIES = ["CAP_NET_ADMIN", "CAP_SYS_ADMIN", "CAP_SYS_PTRACE"];
/** The seconds that ready.sh may run beyond the time limit for the node to become ready. */
const MARGIN_SEC = 15;
/**
 * The seconds that a node gets to shut down. This must exceed the 10 seconds that the engine inside
 * the node gives its containers to stop.
 */
const STOP_GRACE_SEC = 30;
/**
 * Container inputs that the engine fills in from the daemon's settings. A refresh reads these
 * values into the state, and unless they are ignored, Pulumi would replace the node to remove them.
 */
const ENGINE_DEFAULTS = ["logOpts", "memorySwap", "ulimits"];
const TO_VOLUME = readScript(new URL("node/toVolume.sh", import.meta.url));

/**
 * A container that stands in for a virtual machine. The node has systemd, sshd with a pinned host
 * key, its own Docker engine, and a fixed address. Services on the node survive a restart of the
 * container. Root on the node has power over the host that runs the container, so the node is meant
 * for labs and is not a security boundary.
 *
 * @example
 * ```ts
 * import { BridgeNetwork, packagedImage, PracticeNode, ServiceImage, SshKey } from "dockernet";
 *
 * const { networkName: network } = new BridgeNetwork("lan", { networkName: "lan", subnet: "192.168.174.0/24" });
 * const { imageId: image } = new ServiceImage("node", { source: packagedImage("node") });
 * const userKey = new SshKey("key", { file: ".keys/id_ed25519" });
 * const node1 = { containerName: "node1", image, network, address: "192.168.174.141", userKey };
 * export const { engineVersion } = new PracticeNode("node1", node1);
 * ```
 */
export class PracticeNode extends pulumi.ComponentResource {
  /**
   * The node as an SSH host that logs in as root. The host's address is known once sshd and the
   * node's engine respond.
   */
  readonly host: SshHost;
  /** The node as an SSH host that logs in as the user `lab`, and runs scripts through `sudo`. */
  readonly userHost: SshHost;
  /** The version of the node's Docker engine. Known once the node is ready. */
  readonly engineVersion: pulumi.Output<string>;

  constructor(name: string, args: PracticeNodeArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:PracticeNode", name, {}, componentOptions(opts));
    const {
      userKey,
      hostname = name,
      slowness = 1,
      readyTimeoutSec = Math.ceil(60 * slowness),
    } = args;
    checked(this, slowness, (factor) =>
      factor >= 1 && factor <= 20 ? undefined : `slowness: expected 1 to 20, got ${factor}`,
    );
    checked(this, readyTimeoutSec, (seconds) => wholeNumberProblem("readyTimeoutSec", seconds));
    const labels = pulumi.output(args.labels ?? {});

    const hostKey = new SshKey(`${name}-host-key`, {}, { parent: this });
    const inputs: docker.ContainerArgs = {
      name: args.containerName,
      hostname,
      image: args.image,
      // Without an explicit network mode, every preview shows a change (pulumi-docker#1272).
      networkMode: "bridge",
      networksAdvanced: [{ name: args.network, ipv4Address: args.address, aliases: [hostname] }],
      capabilities: { adds: CAPABILITIES },
      securityOpts: ["seccomp=unconfined", "apparmor=unconfined"],
      tmpfs: { "/run": "exec", "/run/lock": "", "/tmp": "exec" },
      uploads: [
        { file: "/etc/ssh/authorized_keys", content: pulumi.interpolate`${userKey.publicKey}\n` },
        { file: "/etc/ssh/ssh_host_ed25519_key", content: hostKey.privateKey },
      ],
      // systemd writes to a console, which a container has only with a TTY.
      tty: true,
      envs: ["SYSTEMD_COLORS=0"],
      restart: "unless-stopped",
      stopTimeout: STOP_GRACE_SEC,
      destroyGraceSeconds: STOP_GRACE_SEC,
      labels: labels.apply(labelList),
    };
    const { containerName, volumeName = containerName } = args;
    const volume = dataVolume(this, name, { volumeName, containerName, labels }, opts);
    const reconnected = containerContextOf({
      component: this,
      name,
      inputs,
      life: { kind: "server", healthcheck: "optional" },
      opts,
    }).then((context) => reconnect(context));
    const container = construct(
      docker.Container,
      name,
      {
        ...inputs,
        name: gated(containerName, reconnected),
        volumes: [{ volumeName: volume.name, containerPath: "/var/lib/docker" }],
      },
      pulumi.mergeOptions(containerOptions(this, opts), {
        // The dependency chain makes a destroy remove the containers of one network in sequence
        // (docs/reference/container-behaviour.md).
        dependsOn: lastInChain(args.network),
        // Do not replace the node's container for a new image, because everything installed or
        // stored outside its volume would be lost. Ignore the network mode too: nodes from
        // dockernet's first release have the mode `default`, which means the same as `bridge`.
        ignoreChanges: ["image", "networkMode", ...ENGINE_DEFAULTS],
        additionalSecretOutputs: ["uploads"],
      }),
    );
    appendToChain(args.network, container);
    const ready = new HostScript(
      name,
      {
        script: new URL("node/ready.sh", import.meta.url),
        variables: {
          CONTAINER: args.containerName,
          ID: container.id,
          ADDRESS: args.address,
          HOST_KEY: hostKey.publicKey,
          KEY_FILE: userKey.file,
          WITHIN: String(readyTimeoutSec),
          TO_VOLUME,
        },
        determinedBy: ["ID"],
        timeoutSec: readyTimeoutSec + MARGIN_SEC,
        expected: "[A-Za-z0-9.+~:_-]+",
      },
      childOptions(opts, { parent: this }),
    );

    const lines = ready.stdout.apply((printed) => printed.split("\n"));
    this.engineVersion = lines.apply(([version = ""]) => version);
    // ready.sh prints the id of the disk that holds etcd's data. For a node from an earlier
    // dockernet release, the preview does not have a disk id yet. Use the container's id, because
    // the update will assign that id to the disk.
    const disk = pulumi.all([lines, container.id]).apply(([[, diskId], id]) => diskId || id);
    const { host, userHost } = nodeHosts(
      { hostname, address: args.address, userKey, hostKey, ready: ready.done },
      // ready.sh has already waited for sshd.
      {
        resource: container,
        storage: volume,
        disk,
        bootSec: 0,
        ...(slowness !== 1 && { slowness }),
      },
    );
    this.host = host;
    this.userHost = userHost;
    this.registerOutputs({ engineVersion: this.engineVersion });
  }
}
