import type { StoredResource } from "../../../components/internal/index.ts";
import type { LabName } from "../../../stacks/labs/index.ts";
import { isCounterAcrossHosts } from "../../../stacks/settings/placement.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";

/** True if a previous update has configured an engine to use etcd as its cluster store. */
export const runsClusterStore = (state: readonly StoredResource[]): boolean =>
  state.some(({ urn }) => urn.includes(":ClusterStoreEngine$command:"));

/**
 * Returns the fix for an engine that is too new for the lab `overlay`, which is to replace that lab
 * with the labs `etcd` and `swarm`. If the overlay lab is already running, a separate update must
 * remove it first, because an engine cannot join a swarm while it has a cluster store.
 */
export function swarmMigrationAdvice(config: Config, isOverlayRunning: boolean): string {
  const withoutOverlay = [labsWith(config, ["etcd"])];
  const withSwarm = [labsWith(config, ["etcd", "swarm"])];
  const otherSettings =
    "Settings in dockernet:overlay belong in dockernet:etcd or dockernet:swarm, except engine";
  if (!isOverlayRunning) return `set ${withSwarm.join(" and ")}. ${otherSettings}`;

  // Moving from the overlay lab to swarm takes two updates, and no network spans the hosts in
  // between. So the counter lab's flask container must move to the host of its redis container.
  // Removing the counter lab instead would delete the hit count in redis.
  if (isCounterAcrossHosts(config)) {
    const { host, redisHost } = config.settings.counter;
    withoutOverlay.push(`dockernet:counter.host: ${redisHost}`);
    withSwarm.push(`dockernet:counter.host: ${host}`);
  }
  const firstUpdate = `first set ${withoutOverlay.join(" and ")}, and run npm start -- ${config.identity.stack}`;
  return `${firstUpdate}; then set ${withSwarm.join(" and ")}. ${otherSettings}`;
}

/** Returns the text of the setting `dockernet:labs`, with `overlay` replaced by other labs. */
function labsWith({ labs }: Config, replacement: readonly LabName[]): string {
  const replaced = labs.flatMap((lab) => (lab === "overlay" ? replacement : lab));
  return `dockernet:labs: [${replaced.join(", ")}]`;
}
