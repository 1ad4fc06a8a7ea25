import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { BridgeNetwork } from "../BridgeNetwork.ts";
import { Container } from "../Container.ts";
import { commandOptions } from "../lib/pulumi/commandProvider.ts";
import type { Engine } from "../lib/pulumi/engine.ts";
import { labelList } from "../lib/pulumi/labels.ts";
import { unknown, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { containerArgs, type ServiceResources } from "./containerArgs.ts";
import { declareCopies, type HostFileCopies } from "./copies.ts";
import { projectImages } from "./images.ts";
import type { ComposeModel, Dependency, Service } from "./model.ts";
import type { Preflight } from "./preflight.ts";
import { containerResourceName, hostSuffix, recordName } from "./record.ts";
import { containerNames, runningServices } from "./services.ts";
import { type ComposeSite, type Placement, placesByNetwork } from "./sites.ts";
import { composeSubnetsOf } from "./subnets.ts";

/**
 * A container label with a digest of the copied files that the container mounts. When a file
 * changes, the label changes, and Pulumi replaces the container.
 */
const FILES_LABEL = "dockernet.files";
/**
 * A container label with the container ids of the dependencies that have `restart: true` in
 * `depends_on`. When such a dependency is replaced, the label changes, and Pulumi replaces the
 * labelled container too.
 */
const RESTARTS_WITH_LABEL = "dockernet.restarts-with";

/** Declares the resources of a Compose project that has passed the preflight checks. */
export class ProjectResources {
  /** The project's containers, keyed by service name and then by container name. */
  readonly containers = new Map<string, ReadonlyMap<string, Container>>();

  private readonly component: pulumi.Resource;
  private readonly name: string;
  private readonly placement: Placement;
  private readonly model: ComposeModel;
  private readonly checked: Preflight;
  private readonly record: pulumi.Resource;
  private readonly imageOf: ReturnType<typeof projectImages>;
  private readonly networks: ReadonlyMap<string, pulumi.Input<string>>;
  private readonly copies: ReadonlyMap<ComposeSite, HostFileCopies>;
  private readonly volumes = new Map<string, pulumi.Input<string>>();

  /**
   * `dependsOn` lists the resources that must exist before any resource of the project is created.
   */
  constructor(
    component: pulumi.Resource,
    name: string,
    placement: Placement,
    checked: Preflight,
    dependsOn: pulumi.ResourceOptions["dependsOn"],
  ) {
    this.component = component;
    this.name = name;
    this.placement = placement;
    this.model = placement.project.model;
    this.checked = checked;
    this.record = this.declareRecord(dependsOn);
    this.imageOf = projectImages(component, name, this.model, this.record);
    this.networks = this.declareNetworks();
    this.copies = this.declareFileCopies();
    for (const [service] of runningServices(this.model)) this.containersOf(service);
  }

  /**
   * Returns the Pulumi options for a resource of the Compose project. Every resource depends on the
   * resource that records the project's name, so the name is in the Pulumi state before any volume
   * exists.
   */
  private optionsOn(site?: ComposeSite): pulumi.ComponentResourceOptions {
    return pulumi.mergeOptions(site?.options, { parent: this.component, dependsOn: this.record });
  }

  /**
   * Declares the resource that stores the project's record in the Pulumi state. The resource runs
   * no command.
   */
  private declareRecord(dependsOn: pulumi.ResourceOptions["dependsOn"]): pulumi.Resource {
    const environment = { RECORD: JSON.stringify(this.checked.record) };
    const options = { ...commandOptions(this.component), parent: this.component, dependsOn };
    return new local.Command(recordName(this.name), { environment }, options);
  }

  private declareNetworks(): Map<string, pulumi.Input<string>> {
    const places = [...placesByNetwork(this.model, this.placement.siteOf)];
    return new Map(places.map(([key, sites]) => [key, this.declareNetwork(key, sites)]));
  }

  private declareNetwork(
    key: string,
    [site, ...otherSites]: readonly ComposeSite[],
  ): pulumi.Input<string> {
    const network = this.model.networks?.[key] ?? { name: key };
    const resource = `${this.name}-${key}`;
    if (network.external) return network.name;
    if (otherSites.length > 0) {
      if (!this.placement.overlay)
        throw new Error(`the network ${key} is on several hosts, which have no overlay`);
      return this.placement.overlay(resource, network, this.optionsOn());
    }
    const args = {
      networkName: network.name,
      ...composeSubnetsOf(network),
      internal: network.internal,
      options: network.driver_opts,
      labels: { ...network.labels, ...site?.labels },
    };
    return new BridgeNetwork(`${resource}${hostSuffix(site?.host)}`, args, this.optionsOn(site))
      .networkName;
  }

  private declareFileCopies(): Map<ComposeSite, HostFileCopies> {
    const copies = new Map<ComposeSite, HostFileCopies>();
    for (const [site, { mounted }] of this.checked.sites) {
      if (!site.ssh || !mounted?.mounts.length) continue;
      const options = pulumi.mergeOptions(this.optionsOn(), { dependsOn: site.options.dependsOn });
      copies.set(
        site,
        declareCopies(`${this.name}-files`, this.placement.project, mounted, site.ssh, options),
      );
    }
    return copies;
  }

  /**
   * Returns a volume's name on the engine, and declares a resource for the volume if it has a
   * driver, driver options or labels. The engine creates any other volume at the first mount. No
   * volume is ever deleted.
   */
  private volumeName(key: string, site: ComposeSite): pulumi.Input<string> {
    const {
      name = key,
      external,
      driver,
      driver_opts: driverOpts,
      labels,
    } = this.model.volumes?.[key] ?? {};
    if (external || !(driver || driverOpts || labels)) return name;
    const resource = `${this.name}-${name}${hostSuffix(site.host)}`;
    const known = this.volumes.get(resource);
    if (known) return known;
    // Ignore changes to the volume's settings, because the engine leaves an existing volume
    // unchanged. The preflight checks have already compared the driver and its options.
    const keep = { retainOnDelete: true, ignoreChanges: ["driver", "driverOpts", "labels"] };
    const args = { name, driver, driverOpts, labels: labels && labelList(labels) };
    const volume = new docker.Volume(resource, args, { ...this.optionsOn(site), ...keep });
    this.volumes.set(resource, volume.name);
    return volume.name;
  }

  /**
   * Returns a service's containers. The first call declares the containers, after the containers of
   * the service's dependencies. The recursion ends because Compose refuses dependency cycles.
   */
  private containersOf(name: string): Container[] {
    const service = this.model.services[name];
    // A service can be missing from the output of `compose config`: a `depends_on` entry with
    // `required: false` may name a service of an inactive profile.
    if (!service) return [];
    const containers = this.containers.get(name) ?? this.declareService(name, service);
    this.containers.set(name, containers);
    return [...containers.values()];
  }

  private declareService(name: string, service: Service): Map<string, Container> {
    const names = containerNames(this.model, name, service);
    if (names.length === 0) return new Map();
    const site = this.placement.siteOf(name);
    const dependsOn = Object.entries(service.depends_on ?? {}).flatMap(([other, { condition }]) =>
      this.containersOf(other).map((container) => whenMet(container, condition)),
    );
    const args = containerArgs(
      this.placement.project,
      name,
      service,
      this.resourcesFor(name, service, site),
    );
    const options = pulumi.mergeOptions(this.optionsOn(site), { dependsOn });
    const declare = (containerName: string, replica: number) =>
      new Container(
        containerResourceName(this.name, name, replica, site.host),
        { ...args, containerName },
        options,
      );
    return new Map(
      names.map((containerName, replica) => [containerName, declare(containerName, replica)]),
    );
  }

  private resourcesFor(name: string, service: Service, site: ComposeSite): ServiceResources {
    const image = this.imageOf(name, service, site);
    const copies = this.copies.get(site);
    const filesVersion = copies?.versionFor(name);
    const restartsWith = Object.entries(service.depends_on ?? {})
      .filter(([, { restart }]) => restart)
      .flatMap(([other]) => this.containersOf(other).map(({ startedId }) => startedId));
    return {
      image,
      imageEntrypoint: () => entrypointOf(image, this.checked.sites.get(site)?.engine),
      networkName: (key) => this.networks.get(key) ?? key,
      volumeName: (key) => this.volumeName(key, site),
      bindSource: (path) => copies?.sourceOnHost(path) ?? path,
      containerId: (other) => this.containersOf(other)[0]?.startedId ?? other,
      publishAddress: site.publishAddress,
      labels: {
        ...site.labels,
        ...(filesVersion && { [FILES_LABEL]: filesVersion }),
        ...(restartsWith.length > 0 && {
          [RESTARTS_WITH_LABEL]: pulumi.all(restartsWith).apply((ids) => ids.join(",")),
        }),
      },
    };
  }
}

/**
 * Returns a resource for `dependsOn`. The promise resolves once the container meets a condition of
 * Compose's `depends_on`.
 */
async function whenMet(
  container: Container,
  condition: Dependency["condition"],
): Promise<pulumi.Resource> {
  if (condition === "service_started") return container.started;
  // Wait for the container's id, because a failed job shows only in the component's outputs, and
  // `dependsOn` alone would miss the failure.
  await valueIfKnown(container.containerId);
  return container;
}

function entrypointOf(
  image: pulumi.Output<string>,
  engine: Engine | undefined,
): pulumi.Output<string[]> {
  return image.apply(async (id) => {
    const config = await engine?.image(id);
    if (config) return [...(config.Entrypoint ?? [])];
    // Under Pulumi's test mocks there is no engine to inspect the image on.
    if (!engine) return [];
    if (pulumi.runtime.isDryRun()) return unknown as string[];
    throw new pulumi.RunError(
      `the engine does not have the image ${id}; run pulumi up --refresh to restore the image`,
    );
  });
}
