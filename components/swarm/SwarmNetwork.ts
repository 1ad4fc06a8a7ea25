import * as pulumi from "@pulumi/pulumi";
import { lastRunOf } from "../host/access/lastRun.ts";
import { holderOf, whereaboutsOf } from "../host/access/vm.ts";
import { type Host, HostScript } from "../host/HostScript.ts";
import { isGone } from "../host/machines/host.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated, gatedExceptInPreview, withoutDependencies } from "../internal/pulumi/gated.ts";
import { logWarning } from "../internal/pulumi/log.ts";
import { ownLabels } from "../internal/pulumi/ownLabels.ts";
import { NodeNetworksRecord, SwarmNetworkRecord } from "../internal/state/records/swarm.ts";
import { networkNameProblem } from "../internal/util/dockerNames.ts";
import { labelLines, labelLinesProblem } from "../internal/util/labelLines.ts";
import { reservedProblem } from "../internal/util/ranges.ts";
import { mtuProblem, mtuVariables } from "../overlay/network/mtu.ts";
import { swarmAccessOf } from "./cluster/clusterArgument.ts";
import { checkSubnet } from "./network/checkSubnet.ts";
import { isEncryptedByDefault } from "./network/defaultEncryption.ts";
import { compareEngines } from "./network/encryption.ts";
import type { SwarmCluster } from "./SwarmCluster.ts";

/** A swarm node whose containers will join the network. */
export interface SwarmNetworkUser {
  /** The node's host. */
  readonly host: Host;
  /**
   * Id of an image on the node's engine that contains the command `true`. A short-lived container
   * of this image joins the network, to test that the network is usable.
   * @default - none: only the node's kernel and MTU are checked
   */
  readonly image?: pulumi.Input<string>;
}

export interface SwarmNetworkArgs {
  /** The network's name. */
  readonly networkName: pulumi.Input<string>;
  /** Host of a manager of the swarm. */
  readonly manager: Host;
  /** Id of the swarm: {@link SwarmCluster.clusterId}. A new id replaces the network. */
  readonly clusterId: pulumi.Input<string>;
  /**
   * IPv4 subnet of the network in CIDR notation. A new subnet that overlaps a route or an address of
   * a node is refused.
   * @default - a subnet from the swarm's pools that is clear of the nodes' networks
   */
  readonly subnet?: pulumi.Input<string>;
  /**
   * True if standalone containers may join the network, in addition to the tasks of services.
   * @default true
   */
  readonly attachable?: pulumi.Input<boolean>;
  /**
   * True if containers on the network can reach only each other, and not the outside. Containers
   * cannot publish ports through an internal network.
   * @default false
   */
  readonly internal?: pulumi.Input<boolean>;
  /**
   * True to encrypt packets between hosts (docs/guides/security.md#encrypted-overlays). A host whose
   * kernel lacks ESP (`esp4`) is refused, and firewalls must let IP protocol 50 through.
   * @default - true for a new network if a node has a public address, otherwise false
   */
  readonly encrypted?: pulumi.Input<boolean>;
  /**
   * MTU of the path between the hosts, 576 to 65485 bytes. Containers get an MTU that is 50 bytes
   * smaller, to leave room for the VXLAN headers.
   * @default - the smallest MTU of the hosts' interfaces when the network is created, at most 1500
   */
  readonly mtu?: pulumi.Input<number>;
  /**
   * Nodes on which the network must be usable before the component's outputs become known. Each
   * node is tested with a container, because a worker's engine lists the network only while a
   * container is attached.
   * @default - the nodes of `cluster`, each without an image
   */
  readonly users?: readonly SwarmNetworkUser[];
  /**
   * Labels of the network, without spaces. If a network with the same name but other labels exists,
   * the update fails and leaves that network unchanged.
   * @default - `dockernet.project` and `dockernet.stack` of the program
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

export interface NetworkOfClusterArgs extends Omit<SwarmNetworkArgs, "manager" | "clusterId"> {
  /** The swarm. A new swarm replaces the network. */
  readonly cluster: SwarmCluster;
}

/**
 * An overlay network of a swarm, like `docker network create -d overlay --attachable` on a manager.
 * The managers store the network, and containers on it reach each other across hosts through VXLAN
 * (RFC 7348). Changing any of the network's settings replaces the network.
 *
 * All outputs are known once a container on each node in `users` has joined the network.
 *
 * @example
 * ```ts
 * import { SwarmCluster, SwarmNetwork } from "dockernet";
 *
 * const connection = { host: "10.0.0.11", hostKey: "ssh-ed25519 AAAA…" };
 * const cluster = new SwarmCluster("swarm", { hosts: { node1: { kind: "ssh", connection } } });
 * new SwarmNetwork("demo", { networkName: "demo", cluster });
 * ```
 */
export class SwarmNetwork extends pulumi.ComponentResource {
  /** Id of the network, the same on every node. */
  readonly networkId: pulumi.Output<string>;
  /** The network's name, to pass to a container or service. */
  readonly networkName: pulumi.Output<string>;
  /** @internal */
  readonly isEncrypted: pulumi.Output<boolean>;

  constructor(
    name: string,
    given: NetworkOfClusterArgs | SwarmNetworkArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    super("dockernet:index:SwarmNetwork", name, {}, componentOptions(opts));
    const cluster = "cluster" in given ? given.cluster : undefined;
    const users = given.users ?? cluster?.otherHosts.map((host): SwarmNetworkUser => ({ host }));
    const args = { ...given, ...swarmAccessOf(this, given), users };
    const { networkName, subnet = "", mtu = 0, labels = {} } = args;
    const known = checked(this, { networkName, subnet, mtu, labels }, networkProblem);
    const byDefault = pulumi
      .output(args.encrypted)
      .apply((chosen) =>
        pulumi.output(chosen === undefined && isEncryptedByDefault(this, name, args, opts)),
      );
    this.isEncrypted = pulumi.all([args.encrypted, byDefault]).apply((both) => both.includes(true));
    const ENCRYPTED = this.isEncrypted.apply(String);
    const others = (args.users ?? []).map(({ host }) => ({ host, joined: args.clusterId }));
    const { MTU, OTHER_MTUS } = mtuVariables(
      name,
      known.mtu,
      others,
      childOptions(opts, { parent: this }),
    );
    // The state has these values as a list, so another order would replace every network.
    const identity = {
      NAME: known.networkName,
      SUBNET: known.subnet,
      ATTACHABLE: pulumi.output(args.attachable ?? true).apply(String),
      ENCRYPTED,
      MTU,
      LABELS: ownLabels(known.labels).apply(labelLines),
      CLUSTER: args.clusterId,
      // Pass `internal: false` as an empty string. A network whose Pulumi state has no INTERNAL
      // variable counts as having an empty value, so that network is not replaced.
      INTERNAL: pulumi.output(args.internal).apply((internal) => (internal ? "true" : "")),
    };
    const nodeNetworks = pulumi.output(checkSubnet(this, name, args, identity, opts));
    const network = new HostScript(
      name,
      {
        host: args.manager,
        script: new URL("network/network.sh", import.meta.url),
        variables: {
          ...identity,
          OTHER_MTUS,
          ...NodeNetworksRecord.write({ nodeNetworks }),
          ...SwarmNetworkRecord.write({
            isEncrypted: this.isEncrypted,
            isEncryptedByDefault: byDefault,
          }),
        },
        identity: Object.keys(identity),
        livesOn: ["CLUSTER"],
        spansHosts: true,
        determinedBy: [],
        expected: "[a-z0-9]{25}",
      },
      childOptions(opts, { parent: this }),
    );
    const used = (args.users ?? []).map(
      ({ host, image = "" }, index) =>
        new HostScript(
          `${name}-user-${index + 1}`,
          {
            host,
            script: new URL("network/usable.sh", import.meta.url),
            variables: { NAME: known.networkName, ID: network.stdout, ENCRYPTED, IMAGE: image },
            expected: "[a-z0-9]{25}",
          },
          childOptions(opts, { parent: this }),
        ).stdout,
    );

    const compared = pulumi.all([this.isEncrypted, network.done]).apply(async ([isEncrypted]) => {
      if (isEncrypted) await warnOfMixedEngines(this, args);
    });

    const warned = warnOfNewManager(this, name, args.manager);
    const usable = withoutDependencies([used, compared, warned]);
    const ready = (value: pulumi.Input<string>) => gatedExceptInPreview(value, usable);
    this.networkId = ready(network.stdout);
    this.networkName = ready(gated(withoutDependencies(known.networkName), network.done));
    this.registerOutputs({ networkId: this.networkId, networkName: this.networkName });
  }
}

/** A preview cannot list the containers that go with the network (see `previewableOnNewVm`). */
async function warnOfNewManager(network: SwarmNetwork, name: string, manager: Host): Promise<void> {
  if (!pulumi.runtime.isDryRun() || manager.kind !== "ssh" || manager.storage) return;
  const last = await lastRunOf(name, manager, network);
  if ((await whereaboutsOf(manager, holderOf(manager), last)) === "here") return;
  const warning =
    "the VM of the overlay's manager is replaced. Unless another manager keeps the swarm, " +
    "up recreates this overlay's containers on all hosts, with their volumes";
  await logWarning(warning, network);
}

/** Only warns, because the hosts with the mismatched engines may never share containers. */
async function warnOfMixedEngines(
  network: SwarmNetwork,
  { manager, users = [] }: SwarmNetworkArgs,
): Promise<void> {
  const hosts = [manager, ...users.map(({ host }) => host)].map((host, index) => {
    const argument = index === 0 ? "manager" : `users[${index - 1}]`;
    return [(host.kind === "ssh" && host.name) || argument, host] as const;
  });
  const { problem, unanswered } = await compareEngines(hosts.filter(([, host]) => !isGone(host)));
  for (const warning of problem ? [problem] : unanswered) await logWarning(warning, network);
}

function networkProblem({
  networkName,
  subnet = "",
  mtu = 0,
  labels = {},
}: pulumi.Unwrap<Omit<SwarmNetworkArgs, "manager" | "clusterId" | "users">>): string | undefined {
  return (
    networkNameProblem(networkName) ??
    (subnet === "" ? undefined : reservedProblem(subnet)) ??
    mtuProblem(mtu) ??
    labelLinesProblem(labels)
  );
}
