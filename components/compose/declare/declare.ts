import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { Container } from "../../container/Container.ts";
import { engineOf } from "../../host/engine/engine.ts";
import { replacedWithVm } from "../../host/engine/vmTrigger.ts";
import { commandOptions } from "../../internal/pulumi/commandProvider.ts";
import { construct } from "../../internal/pulumi/construct.ts";
import { gated, gatedExceptInPreview, secretIf } from "../../internal/pulumi/gated.ts";
import { asImageId } from "../../internal/pulumi/imageIds.ts";
import { labelList } from "../../internal/pulumi/labels.ts";
import { unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { containsAny } from "../../internal/util/credentials.ts";
import { BridgeNetwork } from "../../network/BridgeNetwork.ts";
import type { ConnectedPlan, Connection, ProjectContext } from "../connect/types.ts";
import { restartingDependenciesOf, volumeLendersOf } from "../model/services.ts";
import type { Dependency } from "../model/types.ts";
import { hostSuffix } from "../plan/resourceNames.ts";
import type { ComposePlan, PlannedNetwork, PlannedService } from "../plan/types.ts";
import { proveOverlay } from "../prove/overlay/prove.ts";
import { PathTests } from "../prove/pathTests.ts";
import { fillMarks } from "../read/variables/inputs.ts";
import { type DeclaredNetwork, type DeclaredNetworks, Release } from "../release/release.ts";
import { takesTurns } from "../release/turns.ts";
import { containerArgs, type ServiceResources } from "./containerArgs.ts";
import { declareCopies, type HostFileCopies } from "./copies/copies.ts";
import type { Groundwork } from "./groundwork.ts";
import { entrypointOf, refuseUnsharedVolumes } from "./imageSettings.ts";
import { anonymousVolumeNotice } from "./keptData.ts";
import { networkArgs } from "./networkArgs.ts";
import { declareOverlay, declareReattachUnits } from "./overlays.ts";

/**
 * A container label with a digest of the copied files that the container mounts. When a file
 * changes, the label changes, and Pulumi replaces the container.
 */
const FILES_LABEL = "dockernet.files";
/** The same as {@link FILES_LABEL}, for the secrets and configs that are mounted without a copy. */
const SECRETS_LABEL = "dockernet.secrets";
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
  readonly networks: DeclaredNetworks;
  readonly release: Release;
  readonly connected: ConnectedPlan;
  readonly context: ProjectContext;
  readonly paths: PathTests;
  readonly groundwork: Groundwork;

  private readonly component: pulumi.Resource;
  private readonly name: string;
  private readonly plan: ComposePlan;
  /** Keyed by the name of the host. */
  private readonly copies: ReadonlyMap<string | undefined, HostFileCopies>;
  private readonly volumes = new Map<string, pulumi.Input<string>>();

  constructor(context: ProjectContext, connected: ConnectedPlan, groundwork: Groundwork) {
    const { component, name } = context;
    this.context = context;
    this.component = component;
    this.name = name;
    this.connected = connected;
    this.plan = connected.plan;
    this.paths = new PathTests(this);
    this.release = new Release(connected, this.containers, this.paths);
    this.groundwork = groundwork;
    this.networks = new Map(
      this.plan.networks.map((each) => [each.key, this.declareNetwork(each)]),
    );
    declareReattachUnits(context, this.plan, { ...this.optionsOn(), ...commandOptions(component) });
    this.copies = this.declareFileCopies();
    for (const service of this.plan.services) this.containersOf(service.name);
  }

  /**
   * Returns the Pulumi options for a resource of the Compose project. Every resource depends on the
   * resource that records the project's name, so the name is in the Pulumi state before any volume
   * exists.
   */
  private optionsOn(connection?: Connection): pulumi.ComponentResourceOptions {
    return pulumi.mergeOptions(connection?.options, {
      parent: this.component,
      dependsOn: [this.groundwork.done as Promise<pulumi.Resource>],
    });
  }

  private declareNetwork(network: PlannedNetwork): DeclaredNetwork {
    const { key, name, driver, hosts } = network;
    const resource = `${this.name}-${network.resource}`;
    if (driver === "external") return { networkName: name };
    if (driver === "overlay") {
      const { swarm } = this.connected;
      if (!swarm) throw new Error(`the network ${key} is on several hosts, which have no swarm`);
      const overlay = declareOverlay(this.context, network, swarm, this.optionsOn());
      const { networkName, networkId } = overlay;
      const proof = proveOverlay(this, this.paths, network, overlay);
      return { networkName: gated(networkName, proof), networkId };
    }
    const connection = this.connected.connectionTo(hosts[0]);
    const args = networkArgs(network, connection.labels);
    return new BridgeNetwork(resource, args, this.optionsOn(connection));
  }

  private declareFileCopies(): Map<string | undefined, HostFileCopies> {
    const byHost = new Map<string | undefined, HostFileCopies>();
    for (const { host, copies } of this.plan.sites) {
      if (!copies) continue;
      const connection = this.connected.connectionTo(host);
      const args = {
        plan: this.plan,
        copies,
        host: connection.ssh,
        imageOf: this.groundwork.imageOf,
      };
      const options = pulumi.mergeOptions(this.optionsOn(), {
        dependsOn: connection.options.dependsOn,
      });
      const provider = commandOptions(this.component);
      byHost.set(host, declareCopies(`${this.name}-files`, args, { ...options, ...provider }));
    }
    return byHost;
  }

  /**
   * Returns a volume's name on the engine, and declares a resource for the volume if it has a
   * driver, driver options or labels. The engine creates any other volume at the first mount. No
   * volume is ever deleted.
   */
  private volumeName(key: string, host: string | undefined): pulumi.Input<string> {
    const {
      name = key,
      external,
      driver,
      driver_opts: driverOpts,
      labels,
    } = this.plan.project.model.volumes?.[key] ?? {};
    if (external || !(driver || driverOpts || labels)) return name;
    const resource = `${this.name}-${name}${hostSuffix(host)}`;
    const known = this.volumes.get(resource);
    if (known) return known;
    // Ignore changes to the volume's settings, because the engine leaves an existing volume
    // unchanged. The preflight checks have already compared the driver and its options.
    const keep = { retainOnDelete: true, ignoreChanges: ["driver", "driverOpts", "labels"] };
    // The options of a network share may have its password.
    const isSecret = containsAny(Object.values(driverOpts ?? {}), this.plan.project.secrets);
    const args = {
      name,
      driver,
      driverOpts: secretIf(isSecret, driverOpts),
      labels: labels && labelList(labels),
    };
    const connection = this.connected.connectionTo(host);
    const options = replacedWithVm(this.component, this.optionsOn(connection));
    const volume = construct(docker.Volume, resource, args, { ...options, ...keep });
    this.volumes.set(resource, volume.name);
    return volume.name;
  }

  /**
   * Returns a service's containers. The first call declares the containers, after the containers of
   * the service's dependencies. The recursion ends because Compose refuses dependency cycles.
   */
  private containersOf(name: string): Container[] {
    const service = this.plan.services.find((each) => each.name === name);
    // A `depends_on` entry may name a service without replicas, or of an inactive profile.
    if (!service) return [];
    const containers = this.containers.get(name) ?? this.declareService(service);
    this.containers.set(name, containers);
    return [...containers.values()];
  }

  private declareService(service: PlannedService): Map<string, Container> {
    const connection = this.connected.connectionTo(service.site.host);
    const dependsOn = Object.entries(service.declared.depends_on ?? {}).flatMap(
      ([other, { condition }]) =>
        this.containersOf(other).map((container) => whenMet(container, condition)),
    );
    const args = containerArgs(this.plan.project, service, this.resourcesFor(service, connection));
    const options = pulumi.mergeOptions(this.optionsOn(connection), { dependsOn });
    const prepared = () =>
      Promise.all([
        valueIfKnown([args.image, args.labels, args.network]),
        this.groundwork,
        ...dependsOn,
      ]);
    const keptVolumeNotice = anonymousVolumeNotice(service, connection);
    const roleOf = this.release.rolesIn(service, prepared);
    return new Map(
      service.containers.map(({ name, resource }) => [
        name,
        new Container(
          `${this.name}-${resource}`,
          {
            ...args,
            containerName: this.stoppingFirst(service, name),
            release: roleOf(name),
            keptVolumeNotice,
          },
          options,
        ),
      ]),
    );
  }

  /** Returns a service's image, once the images in its `volumes_from` have passed their check. */
  private checkedImageOf(service: PlannedService, connection: Connection): pulumi.Output<string> {
    const names = volumeLendersOf(service.declared).map(({ lender }) => lender);
    if (names.length === 0) return this.groundwork.imageOf(service);
    const engine = engineOf(this.component, connection.options.provider);
    const checks = this.plan.services
      .filter(({ name }) => names.includes(name))
      .map((lender) =>
        refuseUnsharedVolumes(service, lender.name, this.groundwork.imageOf(lender), engine),
      );
    return asImageId(gated(this.groundwork.imageOf(service), pulumi.output(Promise.all(checks))));
  }

  private restartingDependenciesOf({ declared }: PlannedService): PlannedService[] {
    return restartingDependenciesOf(declared).flatMap((other) =>
      this.plan.services.filter(({ name }) => name === other),
    );
  }

  private startedIdsOf(services: readonly PlannedService[]): pulumi.Output<string>[] {
    return services
      .flatMap(({ name }) => this.containersOf(name))
      .map(({ startedId }) => startedId);
  }

  /**
   * Makes a container stop before its dependencies with `restart: true`, as in Compose. Before
   * Pulumi replaces a container, Pulumi deletes all containers whose name depends on that container.
   * That would defeat the turns of either service's replicas, and would let the replacement of one
   * VM delete containers on other hosts.
   */
  private stoppingFirst(service: PlannedService, containerName: string): pulumi.Input<string> {
    const isOnOtherVm = ({ site }: PlannedService): boolean =>
      site.host !== service.site.host &&
      Boolean(this.connected.connectionTo(site.host).ssh?.resource);
    const dependencies = this.restartingDependenciesOf(service).filter(
      (each) => !takesTurns(each) && !isOnOtherVm(each),
    );
    if (dependencies.length === 0 || takesTurns(service)) return containerName;
    return gatedExceptInPreview(containerName, this.startedIdsOf(dependencies));
  }

  private resourcesFor(service: PlannedService, connection: Connection): ServiceResources {
    const { name, site, secretsDigest } = service;
    const image = this.checkedImageOf(service, connection);
    const copies = this.copies.get(site.host);
    const filesVersion = copies?.versionFor(name);
    const restartsWith = this.startedIdsOf(this.restartingDependenciesOf(service));
    return {
      image,
      imageEntrypoint: () =>
        entrypointOf(image, engineOf(this.component, connection.options.provider)),
      networkName: (key) => this.networks.get(key)?.networkName ?? key,
      volumeName: (key) => this.volumeName(key, site.host),
      bindSource: ({ projectPath, hostPath }) =>
        copies && projectPath !== undefined ? copies.pathOf(projectPath) : hostPath,
      containerId: (other) => this.containersOf(other)[0]?.startedId ?? other,
      publishAddress: connection.publishAddress,
      healthTimeoutSec: this.context.args.healthTimeoutSec,
      fill: (text) => fillMarks(text, this.context.args.variables),
      labels: {
        ...connection.labels,
        ...(filesVersion && { [FILES_LABEL]: filesVersion }),
        ...(secretsDigest && { [SECRETS_LABEL]: pulumi.secret(secretsDigest) }),
        ...(restartsWith.length > 0 && {
          [RESTARTS_WITH_LABEL]: joinedIds(restartsWith),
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
  // A failed job shows only in the container's outcome, so `dependsOn` alone would miss the failure.
  const { isStarted, recheck } = await container.outcome();
  if (!isStarted) await recheck();
  return container;
}

/** Joins container ids into an output without dependencies, which leaves the order of stops open. */
const joinedIds = (ids: readonly pulumi.Output<string>[]): pulumi.Output<string> =>
  pulumi.output(valueIfKnown(ids).then((known) => known?.join(",") ?? (unknown as string)));
