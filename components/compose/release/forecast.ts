import { isDown, judgeAtAGlance } from "../../container/watch/life.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { cached } from "../../internal/util/objects.ts";
import type { ProjectImages } from "../declare/images.ts";
import {
  joinedService,
  NAMESPACE_KEYS,
  networkKeysOf,
  restartingDependenciesOf,
} from "../model/services.ts";
import type { SettingsDigests } from "../plan/history.ts";
import type {
  PlannedContainer,
  PlannedNetwork,
  PlannedService,
  PlannedSite,
} from "../plan/types.ts";
import type { TrialNetwork } from "../prove/start/script.ts";
import type { Surroundings } from "../prove/surroundings.ts";
import type { Survey } from "../review/types.ts";
import { isOverlayFull } from "./fullOverlay.ts";
import type { Outcomes } from "./outcomes.ts";
import { networkDigest, serviceDigest } from "./settingsDigests.ts";

/** A container that an update creates or replaces. */
export interface Renewal {
  readonly service: PlannedService;
  readonly name: string;
  /** True if the update deletes a running container first. */
  readonly isRunning: boolean;
  /** The names of the networks that the present container is on. */
  readonly networks: readonly string[];
}

export interface StayingNetwork extends TrialNetwork {
  readonly name: string;
  readonly isFullOverlay: boolean;
}

export interface ForecastArgs extends Surroundings {
  readonly surveys: ReadonlyMap<PlannedSite, Survey>;
  readonly images: ProjectImages;
}

/** `possible` counts every image that is being pulled or built as new, and so need not wait. */
type Certainty = "possible" | "sure";

/**
 * Tells which containers an update is going to create or replace. Pulumi decides that only when a
 * container is declared, and by then a replaced network has taken its containers along.
 *
 * The forecast compares the program with the digests that the last finished update has recorded for
 * each container's id. Only checks depend on the forecast, so a wrong forecast replaces nothing.
 */
export class Forecast {
  private readonly args: ForecastArgs;
  private readonly digests: ReadonlyMap<PlannedService, Promise<string | undefined>>;
  private readonly renewals = new Map<string, Promise<Renewal[]>>();

  constructor(args: ForecastArgs) {
    this.args = args;
    const { context, connected } = args;
    this.digests = new Map(
      connected.plan.services.map((each) => [each, serviceDigest(context, connected, each)]),
    );
  }

  /** Does not wait for pulls and builds. */
  possibleRenewalsOn(site: PlannedSite): Promise<Renewal[]> {
    return this.renewalsOfAll(site.services, "possible");
  }

  renewalsOn(site: PlannedSite): Promise<Renewal[]> {
    return this.renewalsOfAll(site.services, "sure");
  }

  /** Returns the containers that have stopped, and that an update starts again. */
  stoppedOn(site: PlannedSite): Pick<Renewal, "service" | "name">[] {
    return site.services.flatMap((service) =>
      service.containers.flatMap((container) => {
        const found = this.surveyed(service, container);
        const isStopped = found && isDown(judgeAtAGlance(service.life, found));
        return isStopped ? { service, name: container.name } : [];
      }),
    );
  }

  /**
   * Returns the bridges and overlays of `services` that exist, and that the update keeps. Other
   * drivers are left out, because a container on a macvlan would take an address in the user's LAN.
   */
  stayingNetworksOf(site: PlannedSite, services: readonly PlannedService[]): StayingNetwork[] {
    const keys = services.flatMap(({ declared }) => networkKeysOf(declared));
    return site.networks
      .filter((network) => keys.includes(network.key) && !this.hasChanged(network))
      .flatMap((network) => this.existing(site, network) ?? []);
  }

  /**
   * Returns the digests to record after an update. If `--target` may have left containers out, the
   * kept containers and the networks also keep their digests.
   */
  async digestsAfter(outcomes: Outcomes, isWholeUpdate: boolean): Promise<SettingsDigests> {
    const { context, connected } = this.args;
    const kept = isWholeUpdate ? undefined : context.history.digests;
    const containers: Record<string, string> = {};
    for (const service of connected.plan.services) {
      const wanted = await this.digests.get(service);
      for (const { id } of outcomes.get(service.name) ?? []) {
        if (id && wanted) containers[id] = kept?.containers[id] ?? wanted;
      }
    }
    const networks = connected.plan.networks.map((network) => [
      network.name,
      kept?.networks[network.name] ?? networkDigest(context, network),
    ]);
    return { containers, networks: Object.fromEntries(networks) };
  }

  private async renewalsOfAll(
    services: readonly PlannedService[],
    certainty: Certainty,
  ): Promise<Renewal[]> {
    const perService = services.map((service) => {
      const key = `${certainty} ${service.name}`;
      return cached(this.renewals, key, () => this.renewalsOf(service, certainty));
    });
    return (await Promise.all(perService)).flat();
  }

  /** The recursion ends because Compose refuses dependency cycles. */
  private async renewalsOf(service: PlannedService, certainty: Certainty): Promise<Renewal[]> {
    const followed = await this.renewalsOfAll(this.followedBy(service), certainty);
    const renewals: Renewal[] = [];
    for (const container of service.containers) {
      const isRenewed = followed.length > 0 || (await this.differs(service, container, certainty));
      const present = this.surveyed(service, container);
      const isRunning = present?.State.Status === "running";
      const networks = Object.keys(present?.NetworkSettings.Networks ?? {});
      if (isRenewed) renewals.push({ service, name: container.name, isRunning, networks });
    }
    return renewals;
  }

  /** Returns the services whose new containers replace the containers of `service` too. */
  private followedBy({ declared }: PlannedService): PlannedService[] {
    const joined = NAMESPACE_KEYS.map((key) => joinedService(declared[key]));
    const names = [...restartingDependenciesOf(declared), ...joined];
    return this.args.connected.plan.services.filter(({ name }) => names.includes(name));
  }

  private async differs(
    service: PlannedService,
    container: PlannedContainer,
    certainty: Certainty,
  ): Promise<boolean> {
    const { context, images } = this.args;
    const { containers, digests } = context.history;
    const { id, name, image } = containers.get(container.resource) ?? {};
    if (id === undefined || name !== container.name) return true;
    // A container that the digests lack is from an unfinished update, and may have any settings.
    const wanted = await this.digests.get(service);
    if (digests && (wanted === undefined || digests.containers[id] !== wanted)) return true;
    if (certainty === "possible" && !(await images.isKept(service))) return true;
    return (await valueIfKnown(images.idOf(service))) !== image;
  }

  private surveyed(
    service: PlannedService,
    { resource }: PlannedContainer,
  ): InspectedContainer | undefined {
    const { context, surveys } = this.args;
    const id = context.history.containers.get(resource)?.id;
    const [, survey] = [...surveys].find(([site]) => site.host === service.site.host) ?? [];
    return survey?.containers.find(({ Id }) => Id === id);
  }

  private hasChanged(network: PlannedNetwork): boolean {
    const { context } = this.args;
    const recorded = context.history.digests?.networks[network.name];
    return recorded !== undefined && recorded !== networkDigest(context, network);
  }

  private existing(site: PlannedSite, network: PlannedNetwork): StayingNetwork | undefined {
    const { name, driver } = network;
    const { surveys } = this.args;
    const survey = surveys.get(site);
    const bridge = survey?.networks.find((each) => each.Name === name && each.Driver === "bridge");
    if (bridge && driver === "overlay") return undefined;
    if (bridge) return { id: bridge.Id, name, isOverlay: false, isFullOverlay: false };
    if (driver === "bridge") return undefined;
    // A worker lists an overlay only while a container of that worker is attached.
    const listing = driver === "overlay" ? [...surveys.values()] : [survey];
    const overlay = listing
      .flatMap((each) => each?.overlays ?? [])
      .find((each) => each.Name === name && each.Driver === "overlay");
    if (!overlay) return undefined;
    const isFullOverlay = isOverlayFull(network, [...surveys.values()]);
    return { id: overlay.ID, name, isOverlay: true, isFullOverlay };
  }
}
