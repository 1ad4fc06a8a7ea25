import * as pulumi from "@pulumi/pulumi";
import type { Container } from "../../Container.ts";
import type { Outcome, ReleaseRole } from "../../container/release.ts";
import { forTerminal } from "../../lib/util/controlCharacters.ts";
import { isJob, mayComplete } from "../model/services.ts";
import type { ComposePlan, PlannedService } from "../plan/types.ts";
import { changedAddressWarnings } from "./addresses.ts";
import { isSurelyHealthy, possibleDependenciesOf } from "./dependencies.ts";
import { Rollout } from "./rollout.ts";
import { parallelismOf } from "./turns.ts";

/** The project's containers, keyed by service name and then by container name. */
type Containers = ReadonlyMap<string, ReadonlyMap<string, Container>>;

/** Coordinates the containers of a Compose project during one update. Only reads and waits. */
export class Release {
  private readonly plan: ComposePlan;
  private readonly containers: Containers;

  /** `containers` may be filled later, while the project is being declared. */
  constructor(plan: ComposePlan, containers: Containers) {
    this.plan = plan;
    this.containers = containers;
  }

  /** Returns the role of each replica. `prepared` waits for everything that the replicas need. */
  rolesIn(
    service: PlannedService,
    prepared: () => Promise<unknown>,
  ): (replica: string) => ReleaseRole {
    const rollout = this.rolloutOf(service, prepared);
    return (replica) => ({
      awaitTurn: async (context) => rollout?.awaitTurn(replica, context),
      failureNote: async () => rollout?.failureNote(replica),
      hasHealthyDependencies: () => this.hasHealthyDependencies(service.name),
    });
  }

  /** Resolves once all containers are ready or have failed. */
  async warnOfChangedAddresses(component: pulumi.Resource): Promise<void> {
    if (pulumi.runtime.isDryRun()) return;
    // The outputs of a failed container report its error.
    const outcomesOf = (service: string) => this.outcomesOf(service).catch(() => []);
    const warnAbout = async (service: PlannedService): Promise<void> => {
      const warnings = await changedAddressWarnings(service, outcomesOf).catch((error: Error) => [
        `cannot tell whether the dependencies of ${service.name} have new addresses: ${error.message}`,
      ]);
      for (const warning of warnings) await pulumi.log.warn(forTerminal(warning), component);
    };
    await Promise.all(this.plan.services.map(warnAbout));
  }

  private rolloutOf(
    service: PlannedService,
    prepared: () => Promise<unknown>,
  ): Rollout | undefined {
    const { model } = this.plan.project;
    const { name, declared, containers } = service;
    if (containers.length < 2 || isJob(model, name) || parallelismOf(declared) === 0)
      return undefined;
    const outcomeOf = (replica: string): Promise<Outcome> => {
      const container = this.containers.get(name)?.get(replica);
      if (!container) throw new Error(`the replica ${replica} has not been declared`);
      return container.outcome();
    };
    return new Rollout({
      service,
      mayComplete: mayComplete(model, name, declared),
      prepared,
      outcomeOf,
    });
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
