import type { LabName } from "../../../stacks/labs/index.ts";
import { isCounterAcrossHosts } from "../../../stacks/settings/placement.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import type { Resource } from "../state/stackExport.ts";

/** Whether an earlier `up` has connected an engine to etcd. */
export const runsClusterStore = (state: readonly Resource[]): boolean =>
  state.some(({ urn }) => urn.includes(":ClusterStoreEngine$command:"));

/**
 * The fix for an engine that is too new for the lab `overlay`: the same environment with `etcd` and
 * `swarm`. A running overlay must leave in an update of its own, because an engine cannot join a
 * swarm while it has a cluster store.
 */
export function wayToSwarm(config: Config, isOverlayRunning: boolean): string {
  const withoutOverlay = [labsWith(config, ["etcd"])];
  const withSwarm = [labsWith(config, ["etcd", "swarm"])];
  const otherSettings =
    "Settings in dockernet:overlay belong in dockernet:etcd or dockernet:swarm, except engine";
  if (!isOverlayRunning) return `set ${withSwarm.join(" and ")}. ${otherSettings}`;

  // Without a network across the hosts, flask must run beside redis. Taking the lab out instead
  // would delete the count.
  if (isCounterAcrossHosts(config)) {
    const { host, redisHost } = config.settings.counter;
    withoutOverlay.push(`dockernet:counter.host: ${redisHost}`);
    withSwarm.push(`dockernet:counter.host: ${host}`);
  }
  const firstUpdate = `first set ${withoutOverlay.join(" and ")}, and run npm start -- ${config.identity.stack}`;
  return `${firstUpdate}; then set ${withSwarm.join(" and ")}. ${otherSettings}`;
}

/** The setting `labs`, with other labs in the place of `overlay`. */
function labsWith({ labs }: Config, replacement: readonly LabName[]): string {
  const replaced = labs.flatMap((lab) => (lab === "overlay" ? replacement : lab));
  return `dockernet:labs: [${replaced.join(", ")}]`;
}
