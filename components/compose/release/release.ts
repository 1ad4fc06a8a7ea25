import * as pulumi from "@pulumi/pulumi";
import type { Container } from "../../container/Container.ts";
import type { Outcome, ReleaseRole } from "../../container/declare/release.ts";
import { gated } from "../../internal/pulumi/gated.ts";
import { logInfo, logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { causeOf } from "../../internal/util/userError.ts";
import type { ConnectedPlan } from "../connect/types.ts";
import type { ComposePlan, PlannedService } from "../plan/types.ts";
import type { PathTests } from "../prove/pathTests.ts";
import { changedAddressWarnings } from "./addresses.ts";
import { excuseOf, isSurelyHealthy, possibleDependenciesOf } from "./dependencies.ts";
import { doubtsAbout, takeLastLook } from "./lastLook.ts";
import { type Outage, outageOf } from "./outages.ts";
import type { Outcomes } from "./outcomes.ts";
import { Rollout } from "./rollout.ts";
import { takesTurns } from "./turns.ts";

/** The project's containers, keyed by service name and then by container name. */
type Containers = ReadonlyMap<string, ReadonlyMap<string, Container>>;

export interface DeclaredNetwork {
  readonly networkName: pulumi.Input<string>;
  /** Unknown in a preview that creates or replaces the network. An external network has none. */
  readonly networkId?: pulumi.Output<string>;
}
/** Keyed as in the Compose file. */
export type DeclaredNetworks = ReadonlyMap<string, DeclaredNetwork>;

/** Coordinates the containers of a Compose project during one update. Only reads and waits. */
export class Release {
  private readonly plan: ComposePlan;
  private readonly containers: Containers;
  private readonly paths: PathTests;
  private readonly cutOff: readonly string[];

  /** `containers` may be filled later, while the project is being declared. */
  constructor({ plan, absentHosts = [] }: ConnectedPlan, containers: Containers, paths: PathTests) {
    this.paths = paths;
    this.plan = plan;
    this.cutOff = plan.services
      .filter(({ site }) => absentHosts.includes(site.host ?? ""))
      .map(({ name }) => name);
    this.containers = containers;
  }

  /** Returns the role of each replica. `prepared` waits for everything that the replicas need. */
  rolesIn(
    service: PlannedService,
    prepared: () => Promise<unknown>,
  ): (replica: string) => ReleaseRole {
    const rollout = this.rolloutOf(service, prepared);
    return (replica) => ({
      excuse: excuseOf(this.plan.project.model, service, this.cutOff),
      awaitTurn: async (context) => rollout?.awaitTurn(replica, context),
      failureNote: async () => rollout?.failureNote(replica),
      networkCause: () => this.paths.causeAround([service.name]),
      hasHealthyDependencies: () => this.hasHealthyDependencies(service.name),
    });
  }

  /**
   * Ends a release or its preview, once all containers are ready or have failed. Returns undefined
   * if a container has failed.
   */
  async conclude(
    component: pulumi.Resource,
    networks: DeclaredNetworks,
  ): Promise<Outcomes | undefined> {
    // The outputs of a failed container report its error.
    const entries = this.plan.services.map(
      async ({ name }) => [name, await this.outcomesOf(name).catch(() => [])] as const,
    );
    const outcomes: Outcomes = new Map(await Promise.all(entries));
    const hasFailed = [...outcomes.values()].some(({ length }) => length === 0);
    if (pulumi.runtime.isDryRun()) {
      await this.announceOutages(component, outcomes, networks);
      return hasFailed ? undefined : outcomes;
    }

    const warn = async (warnings: readonly string[]): Promise<void> => {
      for (const warning of warnings) await logWarning(forTerminal(warning), component);
    };
    // A changed address may be the reason why the last look fails.
    await warn(await this.addressWarnings(outcomes));
    if (hasFailed) return undefined;
    const latest = await takeLastLook(outcomes);
    await warn(doubtsAbout(latest));
    return latest;
  }

  private async addressWarnings(outcomes: Outcomes): Promise<string[]> {
    const warnings = this.plan.services.map((service) =>
      changedAddressWarnings(service, (name) => outcomes.get(name) ?? []).catch((error) => [
        `cannot tell whether the dependencies of ${service.name} have new addresses: ${causeOf(error)}`,
      ]),
    );
    return (await Promise.all(warnings)).flat();
  }

  private async announceOutages(
    component: pulumi.Resource,
    outcomes: Outcomes,
    networks: DeclaredNetworks,
  ): Promise<void> {
    const names = new Map<string, string | undefined>();
    for (const [key, { networkName, networkId }] of networks)
      names.set(key, await valueIfKnown(gated(networkName, networkId)));
    const servicesWith = (outage: Outage): string =>
      this.plan.services
        .filter((service) => outageOf(service, outcomes.get(service.name) ?? [], names) === outage)
        .map(({ name }) => name)
        .join(", ");
    const moving = servicesWith("new network");
    if (moving)
      await logWarning(`will be down while moving to a new network: ${moving}`, component);
    const replaced = servicesWith("replaced");
    if (replaced) await logInfo(`will be down while being replaced: ${replaced}`, component);
  }

  private rolloutOf(
    service: PlannedService,
    prepared: () => Promise<unknown>,
  ): Rollout | undefined {
    if (!takesTurns(service)) return undefined;
    const outcomeOf = (replica: string): Promise<Outcome> => {
      const container = this.containers.get(service.name)?.get(replica);
      if (!container) throw new Error(`the replica ${replica} has not been declared`);
      return container.outcome();
    };
    return new Rollout({ service, prepared, outcomeOf });
  }

  private outcomesOf(service: string): Promise<Outcome[]> {
    const replicas = [...(this.containers.get(service)?.values() ?? [])];
    return Promise.all(replicas.map((replica) => replica.outcome()));
  }

  private async hasHealthyDependencies(service: string): Promise<boolean> {
    const others = possibleDependenciesOf(this.plan.project.model, service);
    const outcomes = await Promise.all(others.map((other) => this.outcomesOf(other)));
    return (await Promise.all(outcomes.flat().map(isSurelyHealthy))).every(Boolean);
  }
}
