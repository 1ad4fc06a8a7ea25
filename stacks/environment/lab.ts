import * as pulumi from "@pulumi/pulumi";
import { BridgeNetwork, type BridgeNetworkArgs } from "../../components/BridgeNetwork.ts";
import { Container, type ContainerArgs } from "../../components/Container.ts";
import { IN_A_LAB } from "../../components/container/labDefaults.ts";
import type { NetworkPlace } from "../../components/container/parts.ts";
import { isEngineNetwork } from "../../components/lib/util/dockerNames.ts";
import { objectName, ownerLabels } from "../../components/lib/util/identity.ts";
import type { RemoteEngine } from "../../components/RemoteEngine.ts";
import type { SwarmNetworkArgs } from "../../components/swarm-network/SwarmNetwork.ts";
import { withAliasesOutsideLab } from "../compat/firstRelease.ts";
import { LAB_TYPE, type LabName } from "../labs/index.ts";
import {
  type ContainerPart,
  containerPart,
  networkPart,
  publishPart,
  type TopologyPart,
} from "../topology/parts.ts";
import type { ServiceName } from "./images.ts";
import type { LabDependencies, Site } from "./labDependencies.ts";

/** A network that containers of a lab join. */
export interface Network {
  /** Its name on the engine. */
  readonly name: string;
  /** The name as an input; for a user-defined network it resolves once the network exists. */
  readonly networkName: pulumi.Input<string>;
  /**
   * A built-in network that the engine also attaches these containers to.
   * @default - none
   */
  readonly beside?: string;
  /**
   * The kind of interface that connects containers to it.
   * @default "veth"
   */
  readonly by?: ContainerPart["by"];
}

/** The network across all hosts, which the lab `overlay` or `swarm` supplies. */
export interface Overlay extends Network {
  /**
   * Fixed addresses for other labs, counted from 0. Neither the engines nor the supplying lab use
   * them.
   * @default - containers need no fixed address on this network
   */
  readonly spareAddress?: (index: number) => string;
  /**
   * The container on a host that a newcomer must depend on, so that a destroy does not remove both
   * at once.
   */
  readonly lastJoinedOn: (host: string) => Container | undefined;
  /**
   * Declares another network across the same hosts, and returns its name.
   * @default - the supplying lab has only this network
   */
  readonly addNetwork?: (
    name: string,
    args: Pick<SwarmNetworkArgs, "networkName" | "subnet" | "internal" | "labels">,
    opts: pulumi.ComponentResourceOptions,
  ) => pulumi.Output<string>;
}

/** The names of all networks that a container on this one is attached to. */
export const attachedNames = ({ name, beside }: Network): string[] =>
  beside === undefined ? [name] : [name, beside];

/** The engine's networks that containers join by name. */
export const ENGINE = {
  bridge: { name: "bridge", networkName: "bridge" },
  none: { name: "none", networkName: "none" },
  host: { name: "host", networkName: "host" },
} as const satisfies Record<string, Network>;

/** A remote engine to run a container on. */
export interface ContainerHost {
  /** The host's name in the settings. */
  readonly on: string;
  readonly options: RemoteEngine["options"];
  /** Id of the container's image there. */
  readonly image: pulumi.Input<string>;
}

type Own = "containerName" | "image" | "network" | "address" | "publish" | "labels";

export interface ContainerSettings extends Omit<ContainerArgs, Own> {
  readonly image: ServiceName;
  readonly network: Network;
  /**
   * Its IPv4 address on a user-defined network.
   * @default - the engine chooses one
   */
  readonly address?: string;
  /**
   * TCP port that it listens on.
   * @default - the published host port, if any
   */
  readonly listens?: number;
  /**
   * The host address and port to publish it on.
   * @default - not published
   */
  readonly publish?: { readonly address: string; readonly port: number };
}

/** A container that only sleeps, and can ping. */
export const TINY = {
  image: "tiny",
  capabilities: ["NET_RAW"],
} satisfies Partial<ContainerSettings>;

/** A container of a lab. */
export interface CreatedContainer {
  /** Its name in the tutorial. */
  readonly base: string;
  /** Its name on the engine. */
  readonly name: string;
  readonly container: Container;
}

/**
 * The parent of a lab's resources, or of the shared practice nodes. It records everything it
 * creates in the topology, so nothing is declared twice.
 */
export class Lab extends pulumi.ComponentResource {
  /** Topology parts, in creation order. */
  readonly parts: TopologyPart[] = [];
  /** Labels for everything it creates. */
  readonly labels: Record<string, string>;
  /** Where its networks and containers are. */
  readonly site: Site;
  protected readonly dependencies: LabDependencies;
  /** The last container that has joined each user-defined network, by {@link networkOnHost}. */
  private readonly lastJoined = new Map<string, Container>();

  /** `lab` goes into the labels of its objects; `type` is the Pulumi type token. */
  constructor(
    name: string,
    lab: LabName,
    dependencies: LabDependencies,
    site: Site,
    type = LAB_TYPE,
  ) {
    // Children wait until the engine is verified and the addresses are reserved.
    super(
      type,
      name,
      {},
      { dependsOn: dependencies.reservation, transformations: [formerlyOutside] },
    );
    this.dependencies = dependencies;
    this.site = site;
    this.labels = { ...ownerLabels(dependencies.identity, lab), ...site.labels };
  }

  /** The name on the engine of what the tutorial calls `base`. */
  named(base: string): string {
    return objectName(this.dependencies.identity, base);
  }

  /** Options for a child on the engine of its site. */
  onEngine(): pulumi.ComponentResourceOptions {
    return { parent: this, ...this.site.engine() };
  }

  record(...parts: readonly TopologyPart[]): void {
    this.parts.push(...parts);
  }

  /** A user-defined bridge, whose name in the tutorial is `base`. */
  network(
    name: string,
    base: string,
    {
      subnet,
      gateway,
      options,
    }: { readonly subnet: string; readonly gateway: string } & Pick<BridgeNetworkArgs, "options">,
  ): Network {
    const own = this.named(base);
    const { networkName } = new BridgeNetwork(
      name,
      { networkName: own, subnet, gateway, options, labels: this.labels },
      this.onEngine(),
    );
    this.record(networkPart(own, { driver: "bridge", subnet, gateway }, this.site.on));
    return withKnownName({ name: own, networkName });
  }

  /** Offers a network of this lab to the containers of other labs. */
  offer(network: Network, spareAddress?: Overlay["spareAddress"]): Overlay {
    const lastJoinedOn = (host: string) => this.lastJoined.get(networkOnHost(network, host));
    return withKnownName({ ...network, spareAddress, lastJoinedOn });
  }

  /**
   * Creates the container that the tutorial calls `base`. A lab across hosts says where, and the
   * name is then used unchanged.
   */
  container(base: string, settings: ContainerSettings, remote?: ContainerHost): CreatedContainer {
    const { image, network, address, publish, listens = publish?.port, ...args } = settings;
    const name = remote ? base : this.named(base);
    const { on } = remote ?? this.site;
    const options = remote ? { parent: this, ...remote.options } : this.onEngine();
    // Engines up to 28.0 can miscount a network's endpoints if two containers leave at once, and
    // then refuse to remove the network. Each container therefore depends on the previous container
    // of its network, and a destroy removes them one by one.
    const further = (args.networks ?? []).map(furtherNetwork);
    const userDefined = [withKnownName(network), ...further].filter(
      (each) => !isEngineNetwork(each.name),
    );
    const previous = userDefined.flatMap(
      (each) => this.lastJoined.get(networkOnHost(each, on)) ?? [],
    );
    const container = new Container(
      base,
      {
        // Containers without a health check only sleep.
        stayUpSec: 0,
        ...args,
        containerName: name,
        image: remote?.image ?? this.site.image(image),
        network: network.networkName,
        ...(address !== undefined && { address }),
        publish: publish && { ...publish, containerPort: listens ?? publish.port },
        labels: this.labels,
        ...IN_A_LAB,
      },
      pulumi.mergeOptions(options, { dependsOn: previous }),
    );
    for (const each of userDefined) this.lastJoined.set(networkOnHost(each, on), container);
    const connected = {
      // A further network is a bridge, so the engine does not add its gateway bridge.
      networks:
        further.length === 0 ? attachedNames(network) : userDefined.map((each) => each.name),
      // The provider connects several networks in any order.
      hasKnownInterfaces: further.length === 0,
      by: network.by,
      ...(address !== undefined && { address }),
    };
    this.record(containerPart({ name, image, ...connected, listens, on }));
    if (publish)
      this.record(publishPart(publish.address, publish.port, name, listens ?? publish.port, on));
    return { base, name, container };
  }
}

/**
 * The networks of the labs, by their `networkName`. The topology needs a network's name before that
 * output resolves.
 */
const NETWORKS = new WeakMap<object, Network>();

function withKnownName<N extends Network>(network: N): N {
  if (typeof network.networkName === "object") NETWORKS.set(network.networkName, network);
  return network;
}

function furtherNetwork({ name }: NetworkPlace): Network {
  if (typeof name === "string") return { name, networkName: name };
  const known = NETWORKS.get(name);
  if (known) return known;
  throw new Error(
    "networks: expected the networkName of a network from lab.network(), so that the topology has its name",
  );
}

const networkOnHost = ({ name }: Network, host = ""): string => `${host}/${name}`;

const formerlyOutside: pulumi.ResourceTransformation = ({ props, opts }) =>
  opts.parent instanceof Lab ? { props, opts: withAliasesOutsideLab(opts) } : undefined;
