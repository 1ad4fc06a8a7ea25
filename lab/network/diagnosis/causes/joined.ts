import {
  type Finding,
  problem,
  type Shell,
  sh,
  withHostInFixes,
} from "../../../../components/internal/index.ts";
import { type Container, networkOwner, sharesContainerNetwork } from "../../../hosts/containers.ts";
import type { ObservedHost } from "../../../hosts/session.ts";
import { swarmAttachmentFaults } from "../../faults/swarmAttachment.ts";
import type { Inventory } from "../../inventory.ts";

/**
 * Reports a `--network container:OWNER` container whose owner was stopped, restarted or removed.
 * The container stays in the owner's old network namespace, which has lost its interfaces.
 */
export async function staleNamespaceFaults(
  { hosts }: Inventory,
  host: ObservedHost,
  container: Container,
): Promise<Finding[]> {
  if (!sharesContainerNetwork(container)) return [];
  const { name, running, details } = container;
  const owner = networkOwner(container, [...(await host.session.containers()).values()]);
  const fault = (whose: string, fix: Shell) =>
    withHostInFixes(host.on, [
      problem("network-stale", `${name} has the network of ${whose}`, fix),
    ]);
  if (!owner) return fault("a container that was removed", sh`create ${name} again`);
  const restart = sh`docker restart ${name}`;
  const ofSwarm = owner.running ? [] : await swarmAttachmentFaults(hosts, host, owner);
  if (ofSwarm.length > 0) return ofSwarm;
  if (!owner.running)
    return fault(
      `${owner.name}, which is not running`,
      sh`docker start ${owner.name} && ${restart}`,
    );
  const isStale =
    running && owner.details.started > details.started && owner.details.networkMode !== "host";
  return isStale ? fault(`${owner.name} from before its restart`, restart) : [];
}

/** Reports the containers that joined `owner`'s network namespace and are stuck in an old one. */
export async function staleNamespaceFaultsOfJoiners(
  inventory: Inventory,
  host: ObservedHost,
  owner: Container,
): Promise<Finding[]> {
  const all = [...(await host.session.containers()).values()];
  const joined = all.filter((each) => networkOwner(each, all) === owner);
  return (
    await Promise.all(joined.map((each) => staleNamespaceFaults(inventory, host, each)))
  ).flat();
}
