/** The name that the tutorial gives to the overlay network. */
export const DEMO = "demo";
/** The subnet that the tutorial gives to the overlay network. */
export const TUTORIAL_SUBNET = "10.10.0.0/24";
/** The name of the container that is deliberately not attached to the overlay network. */
export const OUTSIDER = "outsider";
/**
 * The tutorial names the overlay containers test12 (first host), test13 (second host), and so on.
 */
const FIRST_CONTAINER = 12;

/** Returns the name of the overlay container that runs on the host with the given number. */
export const overlayContainer = (index: number): string => `test${FIRST_CONTAINER + index}`;

export interface ContainerOnHost {
  readonly container: string;
  readonly on: string;
}

/** The names of the swarm's built-in hit counter. */
export interface SwarmCounterNames {
  readonly redis: string;
  readonly web: string;
  readonly volume: string;
}

export const TUTORIAL_COUNTER: SwarmCounterNames = { redis: "redis", web: "web", volume: "hits" };
