import type { InspectedContainer } from "../../internal/util/inspected.ts";
import type { ContainerContext } from "./context.ts";

// What a `Container` and its Compose project tell each other during an update.

/** What an update has done with a container. */
export interface Outcome extends Pick<ContainerContext, "engine" | "old" | "life"> {
  /** The container's id; undefined in a preview that creates the container. */
  readonly id: string | undefined;
  /** True if this update has created or restarted the container, or has finished its start. */
  readonly isStarted: boolean;
  /** The existing container, as the update has found it. */
  readonly former: InspectedContainer | undefined;
  /** The container as the last look of the release has found it, if the container was fine. */
  readonly latest?: InspectedContainer | undefined;
  /** Looks at the container again, and fails the update if the container does not recover. */
  recheck(): Promise<Recheck>;
  /** Returns the container's last lines since a time of `Date.now()`, without secrets. */
  outputSince(time: number): Promise<string>;
}

export interface Recheck {
  readonly state: "unchecked" | "fine" | "recovered" | "failed";
  /** Set if the container is fine, or has recovered. */
  readonly found?: InspectedContainer | undefined;
}

export interface ReleaseRole {
  /** The reason, if any, why the update goes on although the container is no longer ready. */
  readonly excuse: string | undefined;
  /** Resolves once the container may be declared, with the reason if it must not be replaced. */
  awaitTurn(context: ContainerContext): Promise<string | undefined>;
  /** Returns the proven faults of the paths to the container's peers on other hosts. */
  networkCause(): Promise<string | undefined>;
  /** Returns the text that follows the error of a failed start. */
  failureNote(): Promise<string | undefined>;
  /** Resolves to true once no other service can be the reason why the container crashes. */
  hasHealthyDependencies(): Promise<boolean>;
}

/** Puts a fault of the network before a container's failure, which then is only the consequence. */
export const afterCause = (cause: string | undefined, problem: string): string =>
  cause === undefined
    ? problem
    : `the path to another host is blocked\n${cause}\nResult: ${problem}`;
