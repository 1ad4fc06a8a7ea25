import { REDIS } from "../../components/hit-counter/services.ts";
import { nameIn } from "../../components/lib/util/urn.ts";
import type { LabSettings } from "../labs/index.ts";
import { HITS } from "../labs/swarm/description.ts";
import type { ExistingResource } from "./lastOutputs.ts";
import { isCounterAcrossHosts, type Labs } from "./placement.ts";

// The lab `swarm` has a hit counter of its own, and the lab `counter` can join the swarm's network.
// Only one of the two counters may be on that network: the name `redis` would resolve to both
// databases.

const isCounterOnSwarm = (config: Labs): boolean =>
  config.labs.includes("swarm") && isCounterAcrossHosts(config);

/**
 * The lab that takes the place of the swarm's own counter, unless `swarm.services` is set. An
 * application may need the counter's port.
 */
function successorOfSwarmCounter(config: Labs): "counter" | "app" | undefined {
  if (!config.labs.includes("swarm") || config.settings.swarm.isServicesExplicit) return undefined;
  if (isCounterOnSwarm(config)) return "counter";
  return config.labs.includes("app") ? "app" : undefined;
}

/** Turns the swarm's own counter off if another lab takes its place. */
export function withOneHitCounter(config: Labs): LabSettings {
  const { settings } = config;
  if (successorOfSwarmCounter(config) === undefined) return settings;
  return { ...settings, swarm: { ...settings.swarm, services: false } };
}

/** Refuses settings that ask for both counters, as `SETTING: message`. */
export function twoCountersProblems(config: Labs): string[] {
  if (!isCounterOnSwarm(config) || !config.settings.swarm.services) return [];
  return [
    "swarm.services: the swarm's own hit counter and the lab counter cannot share a network, because both have a redis; " +
      "set swarm.services: false, or remove counter.redisHost",
  ];
}

/**
 * An error message if the swarm's own counter is running, and only a default would delete its
 * volume.
 */
export function swarmCounterProblem(
  config: Labs,
  state: readonly ExistingResource[],
): string | undefined {
  const successor = successorOfSwarmCounter(config);
  if (successor === undefined || !state.some(isOfSwarmCounter)) return undefined;
  const keep = successor === "counter" ? "remove counter.redisHost" : "set swarm.services: true";
  return (
    `swarm.services: the lab ${successor} would replace the swarm's own hit counter, and the volume ${HITS} would be deleted. ` +
    `Set swarm.services: false to delete that counter, or ${keep} to keep it`
  );
}

function isOfSwarmCounter({ type, urn }: ExistingResource): boolean {
  if (type === "docker:index/volume:Volume") return nameIn(urn) === HITS;
  return type === "dockernet:index:SwarmService" && nameIn(urn) === REDIS.host;
}
