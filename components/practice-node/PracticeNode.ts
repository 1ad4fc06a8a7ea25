import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { type After, withAfter } from "../compat/firstRelease.ts";
import { containerContextOf } from "../container/context.ts";
import { reconnect } from "../container/networks.ts";
import { containerOptions } from "../container/options.ts";
import { dataVolume } from "../data-volume/dataVolume.ts";
import { HostScript, type SshHost } from "../host-script/HostScript.ts";
import { readScript } from "../host-script/scriptText.ts";
import { checked } from "../lib/pulumi/checked.ts";
import { childOptions, componentOptions } from "../lib/pulumi/childOptions.ts";
import { appendToChain, lastInChain } from "../lib/pulumi/dependencyChain.ts";
import { gated } from "../lib/pulumi/gated.ts";
import { labelList } from "../lib/pulumi/labels.ts";
import { SshKey } from "../ssh-key/SshKey.ts";
import { nodeHosts } from "./nodeHosts.ts";

export interface PracticeNodeArgs {
  /** The container's name on the engine. */
  readonly containerName: pulumi.Input<string>;
  /**
   * The node's hostname. Other nodes on its network resolve it; it is also part of the resource
   * names of its scripts.
   * @default - the name of the resource
   */
  readonly hostname?: string;
  /**
   * Id of the image built from `images/node`: {@link ServiceImage.imageId}. A node keeps the one
   * that it was created from.
   */
  readonly image: pulumi.Input<string>;
  /** Name of the network that serves as the nodes' LAN. */
  readonly network: pulumi.Input<string>;
  /** IPv4 address of the node on that network. */
  readonly address: pulumi.Input<string>;
  /**
   * Name of the volume for the data of its engine and of etcd, created and removed with the node.
   * An existing one is refused.
   * @default - the container's name
   */
  readonly volumeName?: pulumi.Input<string>;
  /** The SSH key that root and the user `lab` accept. It must have a file. */
  readonly userKey: SshKey;
  /**
   * Time limit for the node to become ready, in seconds.
   * @default - 60 times `slowness`
   */
  readonly readyTimeoutSec?: number;
  /**
   * Factor for the time limits of programs that probe the node, 1 to 20. Raise it if the nodes
   * share few processors with other work.
   * @default 1
   */
  readonly slowness?: number;
  /**
   * Labels of the container and its volume.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /** @internal */
  readonly after?: After;
}

/**
 * Capabilities that systemd and an engine need, in addition to a container's default ones
 * (docs/internals/design.md).
 */
export const CAPABILITIES = ["CAP_NET_ADMIN", "CAP_SYS_ADMIN", "CAP_SYS_PTRACE"];
/** Extra time for the script itself, in seconds. */
const MARGIN_SEC = 15;
/**
 * Time to shut down, in seconds: more than the 10 that the node's engine gives its own containers.
 */
const STOP_GRACE_SEC = 30;
/**
 * Inputs that the engine fills in from its own settings. A refresh reads them back, and Pulumi
 * would replace the node to remove them.
 */
const ENGINE_DEFAULTS = ["logOpts", "memorySwap", "ulimits"];
const TO_VOLUME = readScript(new URL("toVolume.sh", import.meta.url));

/**
 * A container that stands in for a virtual machine, with systemd, sshd with a pinned host key, its
 * own engine, and a fixed address. Services on it survive a restart of the container. Root on the
 * node has power over the host that runs it: it is for labs and not a security boundary.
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
   * The node as a host, with the user root. Its address is known once sshd and the node's engine
   * answer.
   */
  readonly host: SshHost;
  /** The node as a host, with the user `lab`, which is not root; scripts run through `sudo`. */
  readonly userHost: SshHost;
  /** Version of the node's engine. Known when the address is. */
  readonly engineVersion: pulumi.Output<string>;

  constructor(name: string, args: PracticeNodeArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:PracticeNode", name, {}, componentOptions(opts));
    opts = withAfter(opts, args.after);
    const {
      userKey,
      hostname = name,
      slowness = 1,
      readyTimeoutSec = Math.ceil(60 * slowness),
    } = args;
    checked(this, slowness, (factor) =>
      factor >= 1 && factor <= 20 ? undefined : `slowness: expected 1 to 20, got ${factor}`,
    );
    const labels = pulumi.output(args.labels ?? {});

    const hostKey = new SshKey(`${name}-host-key`, {}, { parent: this });
    const inputs: docker.ContainerArgs = {
      name: args.containerName,
      hostname,
      image: args.image,
      // Without the mode every preview shows a change (pulumi-docker#1272).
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
    const reconnected = containerContextOf({ component: this, name, inputs, opts }).then(
      (context) => reconnect(context),
    );
    const container = new docker.Container(
      name,
      {
        ...inputs,
        name: gated(containerName, reconnected),
        volumes: [{ volumeName: volume.name, containerPath: "/var/lib/docker" }],
      },
      pulumi.mergeOptions(containerOptions(this, opts), {
        // Containers leave a network one after the other (docs/internals/container.md).
        dependsOn: lastInChain(args.network),
        // What was installed and stored outside of the volume would be gone with the old container.
        // Nodes of the first release have the network mode `default`, which is the same as
        // `bridge`.
        ignoreChanges: ["image", "networkMode", ...ENGINE_DEFAULTS],
        additionalSecretOutputs: ["uploads"],
      }),
    );
    appendToChain(args.network, container);
    const ready = new HostScript(
      name,
      {
        host: { kind: "local" },
        script: new URL("ready.sh", import.meta.url),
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
    // The preview of an upgrade has no disk yet, which then gets the id of the container.
    const disk = pulumi.all([lines, container.id]).apply(([[, own], id]) => own || id);
    const { host, userHost } = nodeHosts(
      { hostname, address: args.address, userKey, hostKey, ready: ready.done },
      { resource: container, storage: volume, disk, ...(slowness !== 1 && { slowness }) },
    );
    this.host = host;
    this.userHost = userHost;
    this.registerOutputs({ engineVersion: this.engineVersion });
  }
}
