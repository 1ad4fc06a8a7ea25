import * as pulumi from "@pulumi/pulumi";
import { LAB_CONTAINER_DEFAULTS } from "../../components/container/index.ts";
import { watchDeclarations } from "../../components/forLabs.ts";
import {
  BridgeNetwork,
  type BridgeNetworkArgs,
  type ComposeProjectArgs,
  Container,
  type ContainerArgs,
  type NetworkPlace,
  OutsideHost,
  RemoteEngine,
} from "../../components/index.ts";
import {
  interfaceName,
  isEngineNetwork,
  objectName,
  ownerLabels,
  ownerOf,
} from "../../components/internal/index.ts";
import { withAliasesOutsideLab } from "../compat/firstRelease.ts";
import { LAB_TYPE, type LabName } from "../labs/index.ts";
import { outsideHostParts } from "../topology/ofComponents.ts";
import {
  type ContainerPart,
  containerPart,
  networkPart,
  publishPart,
  type TopologyPart,
} from "../topology/parts.ts";
import type { ServiceName } from "./images.ts";
import type { LabDependencies, Site } from "./labDependencies.ts";

/** A Docker network that a lab's containers can join. */
export interface Network {
  /** The network's name on the Docker engine. */
  readonly name: string;
  /**
   * The network's name as a Pulumi input. For a user-defined network, the input resolves only after
   * the network has been created.
   */
  readonly networkName: pulumi.Input<string>;
  /**
   * A built-in network, such as docker_gwbridge, to which Docker also attaches this network's
   * containers.
   * @default - none
   */
  readonly beside?: string;
  /**
   * The kind of interface that connects a container to the network.
   * @default "veth"
   */
  readonly by?: ContainerPart["by"];
}

/** The overlay network that spans all hosts. The lab `overlay` or the lab `swarm` creates it. */
export interface Overlay extends Network {
  /**
   * Returns a static address for a container of another lab; `index` counts from 0. Neither Docker
   * nor the lab that created the network uses these addresses.
   * @default - containers need no fixed address on this network
   */
  readonly spareAddress?: (index: number) => string;
  /**
   * Returns the container that most recently joined the overlay network on a host. A new container
   * must depend on the returned container, so that `pulumi destroy` does not remove both at once,
   * which can make Docker miscount the network's endpoints.
   */
  readonly lastJoinedOn: (host: string) => Container | undefined;
  /** Undefined unless the network belongs to a swarm. */
  readonly swarm?: Pick<ComposeProjectArgs, "clusterId" | "overlayMtu">;
}

/**
 * Returns the names of all networks that a container is attached to when it joins the given
 * network.
 */
export const attachedNames = ({ name, beside }: Network): string[] =>
  beside === undefined ? [name] : [name, beside];

export const BUILT_IN_NETWORKS = {
  bridge: { name: "bridge", networkName: "bridge" },
  none: { name: "none", networkName: "none" },
  host: { name: "host", networkName: "host" },
} as const satisfies Record<string, Network>;

/** A remote engine to run a container on. */
export interface ContainerHost {
  /** The host's name, as given in the settings. */
  readonly on: string;
  readonly options: RemoteEngine["options"];
  /** The id of the container's image on the remote engine. */
  readonly image: pulumi.Input<string>;
}

type ArgsSetByLab = "containerName" | "image" | "network" | "address" | "publish" | "labels";

export interface ContainerSettings extends Omit<ContainerArgs, ArgsSetByLab> {
  readonly image: ServiceName;
  readonly network: Network;
  /**
   * The container's static IPv4 address on a user-defined network.
   * @default - the engine chooses the address
   */
  readonly address?: string;
  /**
   * The TCP port that the container listens on.
   * @default - the published host port, if any
   */
  readonly listens?: number;
  /**
   * The host address and host port on which the container's port is published.
   * @default - not published
   */
  readonly publish?: { readonly address: string; readonly port: number };
}

/**
 * Settings for a minimal container that only sleeps. NET_RAW lets checks run ping in the container.
 */
export const TINY = {
  image: "tiny",
  capabilities: ["NET_RAW"],
} satisfies Partial<ContainerSettings>;

/** A container that `Lab.container` has declared. */
export interface CreatedContainer {
  /** The container's name in the tutorial, without the environment's prefix. */
  readonly base: string;
  /** The container's actual name on the Docker engine. */
  readonly name: string;
  readonly container: Container;
}

/**
 * The parent component of one lab's resources, or of the practice nodes that labs share. The
 * methods that create a network or container also add it to the topology, so a lab need not
 * describe the object twice.
 */
export class Lab extends pulumi.ComponentResource {
  /**
   * The topology nodes and links that describe the lab's objects, in the order in which the objects
   * were declared.
   */
  readonly parts: TopologyPart[] = [];
  /** The Docker labels to put on every object that the lab creates. */
  readonly labels: Record<string, string>;
  /** The host and engine on which the lab creates its networks and containers. */
  readonly site: Site;
  protected readonly dependencies: LabDependencies;
  /**
   * The most recently declared container on each user-defined network, keyed by `HOST/NETWORK` (see
   * {@link networkOnHost}).
   */
  private readonly lastJoined = new Map<string, Container>();

  /**
   * `lab` is the lab name for the objects' Docker labels. `type` is the component's Pulumi type
   * token.
   */
  constructor(
    name: string,
    lab: LabName,
    dependencies: LabDependencies,
    site: Site,
    type = LAB_TYPE,
  ) {
    // The lab's resources must wait until the engine's identity is verified and the lab's subnets
    // and ports are reserved.
    super(
      type,
      name,
      {},
      {
        dependsOn: dependencies.reservation,
        transformations: [aliasOutsideLab(dependencies), watchDeclarations()],
      },
    );
    this.dependencies = dependencies;
    this.site = site;
    this.labels = { ...ownerLabels(dependencies.identity, lab), ...site.labels };
  }

  /** Returns the name that the tutorial's object `base` has on the engine in this environment. */
  named(base: string): string {
    return objectName(this.dependencies.identity, base);
  }

  /** Returns the Pulumi options that create a child resource on the lab's Docker engine. */
  onEngine(): pulumi.ComponentResourceOptions {
    return { parent: this, ...this.site.engine() };
  }

  record(...parts: readonly TopologyPart[]): void {
    this.parts.push(...parts);
  }

  /**
   * Creates a user-defined bridge network. `name` is the Pulumi resource name, and `base` is the
   * network's name in the tutorial.
   */
  network(
    name: string,
    base: string,
    {
      subnet,
      gateway,
      options,
    }: { readonly subnet: string; readonly gateway: string } & Pick<BridgeNetworkArgs, "options">,
  ): Network {
    const nameOnEngine = this.named(base);
    const { networkName } = new BridgeNetwork(
      name,
      { networkName: nameOnEngine, subnet, gateway, options, labels: this.labels },
      this.onEngine(),
    );
    this.record(networkPart(nameOnEngine, { driver: "bridge", subnet, gateway }, this.site.on));
    return withKnownName({ name: nameOnEngine, networkName });
  }

  /**
   * Creates a simulated outside host: a web server in a network namespace that a veth pair connects
   * to the lab's host. `keeper` is the container that keeps the namespace alive. The host's end of
   * the pair is named both by a string (`hostEnd`) and by a Pulumi output (`output`).
   */
  outsideHost(base: string, interfaceBase: string, subnet: string, port: number) {
    const { identity } = this.dependencies;
    const keeper = this.named(base);
    const cable = { interface: interfaceName(identity, interfaceBase), subnet };
    const { interface: output } = new OutsideHost(
      base,
      {
        ...cable,
        containerName: keeper,
        image: this.site.image("box"),
        port,
        owner: ownerOf(identity),
        labels: this.labels,
      },
      this.onEngine(),
    );
    this.record(...outsideHostParts(keeper, cable, port, this.site.on));
    return { keeper, hostEnd: cable.interface, output };
  }

  /**
   * Wraps one of this lab's networks as an `Overlay`, so that containers of other labs can join it.
   */
  offer(network: Network, spareAddress?: Overlay["spareAddress"]): Overlay {
    const lastJoinedOn = (host: string) => this.lastJoined.get(networkOnHost(network, host));
    return withKnownName({ ...network, spareAddress, lastJoinedOn });
  }

  /**
   * Creates the container that the tutorial calls `base`. A multi-host lab passes `remote` to
   * choose the host.
   */
  container(base: string, settings: ContainerSettings, remote?: ContainerHost): CreatedContainer {
    const { image, network, address, publish, listens = publish?.port, ...args } = settings;
    const name = remote ? this.dependencies.nameOnHosts(base) : this.named(base);
    const { on } = remote ?? this.site;
    const options = remote ? { parent: this, ...remote.options } : this.onEngine();
    // Engines up to 28.0 can miscount a network's endpoints if two containers leave at once, and
    // then refuse to remove the network. Each container therefore depends on the previous container
    // of its network, and a destroy removes them one by one.
    const extraNetworks = (args.networks ?? []).map(lookUpNetwork);
    const userDefined = [withKnownName(network), ...extraNetworks].filter(
      (each) => !isEngineNetwork(each.name),
    );
    const previous = userDefined.flatMap(
      (each) => this.lastJoined.get(networkOnHost(each, on)) ?? [],
    );
    const container = new Container(
      base,
      {
        // Don't wait to see whether the container stays up: lab containers without a health check
        // only sleep, so they cannot crash.
        stayUpSec: 0,
        ...args,
        containerName: name,
        image: remote?.image ?? this.site.image(image),
        network: network.networkName,
        ...(address !== undefined && { address }),
        publish: publish && { ...publish, containerPort: listens ?? publish.port },
        labels: this.labels,
        ...LAB_CONTAINER_DEFAULTS,
      },
      pulumi.mergeOptions(options, { dependsOn: previous }),
    );
    for (const each of userDefined) this.lastJoined.set(networkOnHost(each, on), container);
    const connected = {
      // Docker attaches an overlay container to docker_gwbridge only if the container has no bridge
      // network. A container's additional networks are always bridges, so leave docker_gwbridge out
      // if there are any.
      networks:
        extraNetworks.length === 0 ? attachedNames(network) : userDefined.map((each) => each.name),
      // The Docker provider connects several networks in no fixed order, so interface names are
      // predictable only with a single network.
      hasKnownInterfaces: extraNetworks.length === 0,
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
 * Maps the Pulumi output that holds a network's name (`networkName`) back to the network. The
 * topology needs the name as a plain string before the output resolves.
 */
const NETWORKS = new WeakMap<object, Network>();

function withKnownName<N extends Network>(network: N): N {
  if (typeof network.networkName === "object") NETWORKS.set(network.networkName, network);
  return network;
}

function lookUpNetwork({ name }: NetworkPlace): Network {
  if (typeof name === "string") return { name, networkName: name };
  const known = NETWORKS.get(name);
  if (known) return known;
  throw new Error(
    "networks: expected the networkName of a network from lab.network(), so that the topology has its name",
  );
}

const networkOnHost = ({ name }: Network, host = ""): string => `${host}/${name}`;

/**
 * Gives a lab's children aliases for the first release, which declared them outside any lab. A
 * single-host lab's `RemoteEngine` is still declared there, under its host's name. Another lab's
 * `RemoteEngine` for that host therefore gets no alias, which would claim the same URN.
 */
const aliasOutsideLab =
  ({ hostsOfSingleHostLabs }: LabDependencies): pulumi.ResourceTransformation =>
  ({ resource, name, props, opts }) => {
    if (!(opts.parent instanceof Lab)) return undefined;
    if (resource instanceof RemoteEngine && hostsOfSingleHostLabs.includes(name)) return undefined;
    return { props, opts: withAliasesOutsideLab(opts) };
  };
