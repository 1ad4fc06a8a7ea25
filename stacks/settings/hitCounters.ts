import { nameIn, type StoredResource } from "../../components/internal/index.ts";
import { TUTORIAL_COUNTER } from "../checks/overlayNames.ts";
import type { LabSettings } from "../labs/index.ts";
import { type Naming, swarmCounterNames } from "./names.ts";
import { isCounterAcrossHosts, type Labs } from "./placement.ts";

// The lab `swarm` includes a hit counter, and the hit counter of the lab `counter` can also join
// the swarm's overlay network. Only one of the two counters may be on that network, because
// otherwise the name `redis` would resolve to both databases.

const isCounterOnSwarm = (config: Labs): boolean =>
  config.labs.includes("swarm") && isCounterAcrossHosts(config);

/**
 * Returns the lab that replaces the swarm's built-in hit counter, or undefined if no lab does or if
 * `swarm.services` is set explicitly. The lab `app` replaces the counter because the user's
 * application may need the counter's port.
 */
function successorOfSwarmCounter(config: Labs): "counter" | "app" | undefined {
  if (!config.labs.includes("swarm") || config.settings.swarm.isServicesExplicit) return undefined;
  if (isCounterOnSwarm(config)) return "counter";
  return config.labs.includes("app") ? "app" : undefined;
}

/**
 * Returns the lab settings with the swarm's built-in hit counter turned off if another lab replaces
 * that counter.
 */
export function withOneHitCounter(config: Labs): LabSettings {
  const { settings } = config;
  if (successorOfSwarmCounter(config) === undefined) return settings;
  return { ...settings, swarm: { ...settings.swarm, services: false } };
}

/**
 * Returns an error message (`SETTING: message`) if the settings put both the swarm's built-in hit
 * counter and the lab `counter` on the swarm's network.
 */
export function twoCountersProblems(config: Labs): string[] {
  if (!isCounterOnSwarm(config) || !config.settings.swarm.services) return [];
  return [
    "swarm.services: the swarm's own hit counter and the lab counter cannot share a network, because both have a redis; " +
      "set swarm.services: false, or remove counter.redisHost",
  ];
}

/**
 * Returns an error message if the swarm's built-in hit counter is running and would be removed only
 * because the lab `counter` or `app` replaces it. Removing the counter deletes its redis volume, so
 * the user must confirm with `swarm.services: false`.
 */
export function swarmCounterProblem(
  config: Labs & Naming,
  state: readonly StoredResource[],
): string | undefined {
  const successor = successorOfSwarmCounter(config);
  if (successor === undefined || !state.some(isOfSwarmCounter)) return undefined;
  const keep = successor === "counter" ? "remove counter.redisHost" : "set swarm.services: true";
  return (
    `swarm.services: the lab ${successor} would replace the swarm's own hit counter, and the volume ${swarmCounterNames(config).volume} would be deleted, which may be the only copy of the count. ` +
    `Set swarm.services: false to delete that counter, or ${keep} to keep it`
  );
}

function isOfSwarmCounter({ type, urn }: StoredResource): boolean {
  if (type === "docker:index/volume:Volume") return nameIn(urn) === TUTORIAL_COUNTER.volume;
  return type === "dockernet:index:SwarmService" && nameIn(urn) === TUTORIAL_COUNTER.redis;
}
