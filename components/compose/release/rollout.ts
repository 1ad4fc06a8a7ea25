import * as pulumi from "@pulumi/pulumi";
import pWaitFor from "p-wait-for";
import type { ContainerContext } from "../../container/declare/context.ts";
import type { Outcome } from "../../container/declare/release.ts";
import { isFine, judgeAtAGlance } from "../../container/watch/life.ts";
import type { Engine } from "../../host/engine/engine.ts";
import { logInfo } from "../../internal/pulumi/log.ts";
import { connection, refusal } from "../../internal/pulumi/sdk.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { abridged } from "../../internal/util/lists.ts";
import { causeOf } from "../../internal/util/userError.ts";
import type { PlannedService } from "../plan/types.ts";
import { conditionOf, parallelismOf, pauseSecOf, planTurns } from "./turns.ts";
import { mayFailToStart, versionOf } from "./versions.ts";

export interface RolloutArgs {
  readonly service: PlannedService;
  /** Resolves once the service's image and dependencies are ready. */
  prepared(): Promise<unknown>;
  outcomeOf(replica: string): Promise<Outcome>;
}

/** Keyed by container name. A replica that does not exist is undefined. */
type Replicas = ReadonlyMap<string, InspectedContainer | undefined>;

/**
 * Makes the replicas of a service take turns, by holding back their declaration. `dependsOn` would
 * store the order in the Pulumi state, but each update needs its own order.
 */
export class Rollout {
  private readonly args: RolloutArgs;
  private turns?: Promise<string[][]>;
  /** The replicas as they were when the turns were planned. */
  private planned: Replicas = new Map();
  /** For each turn, the replicas of earlier turns that were not serving when the turn began. */
  private readonly beginnings = new Map<number, Promise<string[]>>();

  constructor(args: RolloutArgs) {
    this.args = args;
  }

  /**
   * Waits until the replicas of all earlier turns are ready, and throws if any of them has failed.
   * Returns the reason why the replica must not be replaced now, if there is a reason.
   */
  async awaitTurn(replica: string, context: ContainerContext): Promise<string | undefined> {
    const { engine, old } = context;
    if (!engine) return undefined;
    this.turns ??= this.planTurns(engine);
    const turns = await this.turns;
    if (turns.length > 1 && replica === turns[0]?.[0]) await this.announce(turns, context);
    const index = turns.findIndex((turn) => turn.includes(replica));
    const beginning = this.beginnings.get(index) ?? this.begin(turns.slice(0, index), engine);
    this.beginnings.set(index, beginning);
    for (const other of await beginning) {
      // Pulumi has kept the other replica, so Pulumi also keeps a replica of the same version.
      if (versionOf((await this.args.outcomeOf(other)).old) === versionOf(old)) continue;
      return (
        `${other} already has this version, and is not healthy, so ${replica} keeps the old version. ` +
        `See docker logs ${other}. ${WAY_BACK}`
      );
    }
    return undefined;
  }

  /** Says what the failure of a replica means for its service. */
  async failureNote(replica: string): Promise<string | undefined> {
    const turns = (await this.turns) ?? [];
    const later = turns.slice(turns.findIndex((turn) => turn.includes(replica)) + 1).flat();
    if (later.length === 0) return undefined;
    return (
      `The release of ${this.args.service.name} has stopped. ` +
      `Still running the version from before this update: ${abridged(later)}. ${WAY_BACK}`
    );
  }

  private async planTurns(engine: Engine): Promise<string[][]> {
    const { service, prepared } = this.args;
    // A replica may fail during a long build or migration, so look at the replicas only afterwards.
    await prepared();
    const names = service.containers.map(({ name }) => name);
    const found = await this.inspect(names, engine);
    this.planned = found;
    const conditions = new Map(
      names.map((name) => [name, conditionOf(judgeAtAGlance(service.life, found.get(name)))]),
    );
    const isPreview = pulumi.runtime.isDryRun();
    return planTurns(conditions, isPreview ? names.length : parallelismOf(service.declared));
  }

  /** If the provider fails, Pulumi ends the program, which then cannot add to the error. */
  private async announce(turns: readonly string[][], context: ContainerContext): Promise<void> {
    if (pulumi.runtime.isDryRun() || !(await mayFailToStart(context))) return;
    await logInfo(
      `replacing in this order: ${abridged(turns.flat())}. ` +
        `If a replica fails, the later replicas keep the old version. ${WAY_BACK}`,
      context.component,
    );
  }

  private async begin(earlierTurns: readonly string[][], engine: Engine): Promise<string[]> {
    const earlier = earlierTurns.flat();
    const outcomes = await Promise.all(earlier.map(this.args.outcomeOf));
    const started = earlier.filter((_, index) => outcomes[index]?.isStarted);
    if (pulumi.runtime.isDryRun() || started.length === 0) {
      const kept = earlier.filter((name) => !started.includes(name));
      return this.notServing(this.planned).filter((name) => kept.includes(name));
    }
    const newest = started.find((name) => earlierTurns.at(-1)?.includes(name));
    if (newest !== undefined) await this.pauseAfter(newest, engine);
    const down = this.notServing(await this.inspect(earlier, engine));
    const failed = down.find((name) => started.includes(name));
    if (failed === undefined) return down;
    const note = await this.failureNote(earlier.at(-1) ?? failed);
    throw refusal(`${failed} has failed after its start; see docker logs ${failed}\n${note}`);
  }

  private async pauseAfter(replica: string, engine: Engine): Promise<void> {
    const found = (await this.inspect([replica], engine)).get(replica);
    const pauseSec = pauseSecOf(this.args.service.declared, found?.State.Health !== undefined);
    const end = Date.now() + 1000 * pauseSec;
    // With Pulumi's Automation API, this process keeps running after the update has ended.
    await pWaitFor(() => Date.now() >= end || !connection()?.isOpen(), { interval: 100 });
  }

  private notServing(all: Replicas): string[] {
    return [...all.keys()].filter(
      (name) => !isFine(judgeAtAGlance(this.args.service.life, all.get(name))),
    );
  }

  private async inspect(names: readonly string[], engine: Engine): Promise<Replicas> {
    try {
      const entries = names.map(async (name) => [name, await engine.inspect(name)] as const);
      return new Map(await Promise.all(entries));
    } catch (error) {
      const cause = causeOf(error);
      // The preflight checks have reported the engine, whose host the update may start first.
      if (pulumi.runtime.isDryRun()) return new Map();
      throw refusal(
        `cannot tell which replicas of ${this.args.service.name} are healthy: ${cause}`,
      );
    }
  }
}

const WAY_BACK = "To go back, revert the change and run pulumi up";
