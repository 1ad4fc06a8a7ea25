import { EngineIdentity } from "../../components/forLabs.ts";
import { ServiceImage } from "../../components/index.ts";
import type { SwarmCounterNames } from "../checks/overlayNames.ts";
import { hasEtcdTls } from "../settings/etcdCluster.ts";
import { usesLocalEngine } from "../settings/hostNeeds.ts";
import { nameOnHosts, overlaySubnetOf, swarmCounterNames } from "../settings/names.ts";
import { hostsOfSingleHostLabs, isCounterAcrossHosts } from "../settings/placement.ts";
import type { Config } from "../settings/resolved.ts";
import type { HostName, TopologyPart } from "../topology/parts.ts";
import { type Directions, directionsTo } from "./directions.ts";
import { hostImages } from "./hostImages.ts";
import { imageSource, type ServiceName } from "./images.ts";
import type { Overlay } from "./lab.ts";
import type { LabDependencies, LabHost, Site } from "./labDependencies.ts";
import { type LabHosts, labHosts } from "./labHosts.ts";
import { declarePrerequisites } from "./prepare.ts";
import { localSite, remoteSite } from "./sites.ts";

export interface SharedResources
  extends LabDependencies,
    Pick<
      Config,
      "publishAddress" | "guardPorts" | "secret" | "continueFrom" | "copiesImages" | "application"
    > {
  /**
   * Returns the user's hosts, from the setting `hosts`. If the user has no hosts, returns practice
   * nodes (containers or VMs that stand in for hosts), which the first call creates.
   */
  readonly hosts: () => readonly LabHost[];
  readonly hasEtcdTls: boolean;
  /** The subnet of the swarm's overlay network. */
  readonly swarmSubnet: string;
  readonly swarmCounter: SwarmCounterNames;
  /** The hosts on which the containers of single-host labs join the overlay network. */
  readonly overlayGuestHosts: readonly string[];
  readonly siteOf: (on: HostName) => Site;
  /**
   * Returns the URL, or the instructions, for opening a web page that a host publishes on a port.
   * `address` is the host address that the port is published on. It defaults to the setting
   * `publishAddress`.
   */
  readonly directionsTo: (
    service: string,
    on: HostName,
    port: number,
    address?: string,
  ) => Directions;
  /**
   * The overlay network that spans the hosts. Undefined unless a lab has created an overlay
   * network.
   */
  readonly overlay?: Overlay;
  /**
   * Returns the hosts' part of the environment's topology graph. The list is empty until this
   * object's `hosts()` has been called.
   */
  readonly parts: () => readonly TopologyPart[];
}

export function createSharedResources(config: Config): SharedResources {
  const { identity, images, publishAddress, secret = false, continueFrom } = config;
  const { counter } = config.settings;
  const engine = usesLocalEngine(config)
    ? new EngineIdentity("engine", { identity, address: config.engine })
    : undefined;
  const { engines, resources: reservation } = declarePrerequisites(config, engine ? [engine] : []);
  const declaredImages = new Map<ServiceName, ServiceImage>();
  const imageResource = (service: ServiceName): ServiceImage => {
    const known = declaredImages.get(service);
    if (known) return known;
    const source = imageSource(service, images);
    // The image for practice nodes that are VMs (`vm`) is built on top of the image for practice
    // nodes that are containers (`node`), so the `node` image must exist first.
    const resource = new ServiceImage(
      service,
      { source },
      { dependsOn: service === "vm" ? imageResource("node") : engine },
    );
    declaredImages.set(service, resource);
    return resource;
  };
  const image = (service: ServiceName) => imageResource(service).imageId;
  const dependencies = {
    identity,
    nameOnHosts: (base: string) => nameOnHosts(config, base),
    hostsOfSingleHostLabs: hostsOfSingleHostLabs(config),
    reservation,
    image,
    ...hostImages(config, { image, reservation }),
  };
  const here = localSite(config, dependencies);
  let declaredHosts: LabHosts | undefined;
  const hosts = () => {
    declaredHosts ??= labHosts(config, dependencies, here);
    return declaredHosts.hosts;
  };
  let sites: readonly Site[] | undefined;
  const siteOf = (on: HostName): Site => {
    if (on === undefined) return here;
    sites ??= hosts().map((host) =>
      remoteSite(config, dependencies, host, engines.get(host.name)?.version),
    );
    const site = sites.find((each) => each.on === on);
    if (!site) throw new Error(`there is no host ${on}`);
    return site;
  };
  return {
    ...dependencies,
    publishAddress,
    guardPorts: config.guardPorts,
    secret,
    continueFrom,
    copiesImages: config.copiesImages,
    application: config.application,
    hosts,
    hasEtcdTls: hasEtcdTls(config),
    swarmSubnet: overlaySubnetOf(config, "swarm"),
    swarmCounter: swarmCounterNames(config),
    overlayGuestHosts: isCounterAcrossHosts(config) ? [counter.host, counter.redisHost] : [],
    siteOf,
    directionsTo: (...args) => directionsTo(config, ...args),
    parts: () => declaredHosts?.parts ?? [],
  };
}
