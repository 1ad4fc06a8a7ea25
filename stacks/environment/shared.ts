import { EngineIdentity } from "../../components/engine-identity/EngineIdentity.ts";
import { ServiceImage } from "../../components/ServiceImage.ts";
import { usesLocalEngine } from "../settings/hostNeeds.ts";
import type { Config } from "../settings/resolved.ts";
import type { HostName, TopologyPart } from "../topology/parts.ts";
import { type Directions, directionsTo } from "./directions.ts";
import { hostImages } from "./hostImages.ts";
import { imageSource, type ServiceName } from "./images.ts";
import type { Overlay } from "./lab.ts";
import type { LabDependencies, LabHost, Site } from "./labDependencies.ts";
import { type LabHosts, labHosts } from "./labHosts.ts";
import { prepare } from "./prepare.ts";
import { localSite, remoteSite } from "./sites.ts";

/** What the labs of an environment share. */
export interface SharedResources
  extends LabDependencies,
    Pick<Config, "publishAddress" | "secret" | "continueFrom" | "copiesImages" | "application"> {
  /** The hosts in the settings, or practice nodes; created once. */
  readonly hosts: () => readonly LabHost[];
  readonly siteOf: (on: HostName) => Site;
  /**
   * How the user opens the page of a service that a host publishes on a port, by default at
   * `publishAddress`.
   */
  readonly directionsTo: (
    service: string,
    on: HostName,
    port: number,
    address?: string,
  ) => Directions;
  /** The network across the hosts, if a lab supplies one. */
  readonly overlay?: Overlay;
  /** Topology parts of the hosts created so far. */
  readonly parts: () => readonly TopologyPart[];
}

/** Creates what the labs share. */
export function share(config: Config): SharedResources {
  const { identity, images, publishAddress, secret = false, continueFrom } = config;
  const engine = usesLocalEngine(config)
    ? new EngineIdentity("engine", { identity, address: config.engine })
    : undefined;
  const { engines, resources: reservation } = prepare(config, engine ? [engine] : []);
  const brought = new Map<ServiceName, ServiceImage>();
  const bring = (service: ServiceName): ServiceImage => {
    const known = brought.get(service);
    if (known) return known;
    const source = imageSource(service, images);
    // The VM image is built on the container image.
    const made = new ServiceImage(
      service,
      { source },
      { dependsOn: service === "vm" ? bring("node") : engine },
    );
    brought.set(service, made);
    return made;
  };
  const image = (service: ServiceName) => bring(service).imageId;
  const dependencies = {
    identity,
    reservation,
    image,
    ...hostImages(config, { image, reservation }),
  };
  const here = localSite(config, dependencies);
  let made: LabHosts | undefined;
  const hosts = () => {
    made ??= labHosts(config, dependencies, here);
    return made.hosts;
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
    secret,
    continueFrom,
    copiesImages: config.copiesImages,
    application: config.application,
    hosts,
    siteOf,
    directionsTo: (...wanted) => directionsTo(config, ...wanted),
    parts: () => made?.parts ?? [],
  };
}
