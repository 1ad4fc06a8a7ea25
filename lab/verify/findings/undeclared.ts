import {
  type Finding,
  operands,
  sh,
  stackLabels,
  warning,
} from "../../../components/internal/index.ts";
import type { Topology } from "../../../stacks/topology/topology.ts";
import { containersWithLabels } from "../../hosts/containers.ts";
import { filterByLabels } from "../../hosts/labels.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { environmentOf, identityOf } from "../declared/ours.ts";
import { expectedContainerOf, missingNetworks } from "./expected.ts";

/** A connection between a container and a network that the environment does not declare. */
export interface UndeclaredAttachment {
  readonly container: string;
  readonly network: string;
  /** The container's address on the network; empty if the container has no address. */
  readonly address: string;
  /**
   * True if a foreign container has joined one of the environment's networks. False if one of the
   * environment's containers has joined an extra network.
   */
  readonly isForeign: boolean;
}

/**
 * Docker Swarm automatically connects a service's tasks to the `ingress` network if the service
 * publishes a port.
 */
export const INGRESS = "ingress";

/**
 * Returns the undeclared network connections on a host: foreign containers on the environment's
 * networks, and extra networks of the environment's containers.
 */
export async function undeclaredAttachmentsOn(
  environment: string,
  topology: Topology,
  host: ObservedHost,
): Promise<UndeclaredAttachment[]> {
  const { session } = host;
  const [containers, networks] = await Promise.all([session.containers(), session.networks()]);
  const labels = stackLabels(identityOf(environment));
  const ownNetworks = filterByLabels(networks, labels).map(({ name }) => name);
  const ownIds = new Set(containersWithLabels(containers, labels).map(({ id }) => id));

  const found: UndeclaredAttachment[] = [];
  for (const [name, { id, running, addresses }] of containers) {
    const declared = expectedContainerOf(topology, name, host.on)?.networks;
    const isForeign = declared === undefined && !ownIds.has(id);
    for (const [network, address] of Object.entries(addresses)) {
      const isIntruder = isForeign && running && ownNetworks.includes(network);
      const isExtraLink =
        declared !== undefined && !declared.includes(network) && network !== INGRESS;
      if (isIntruder || isExtraLink) found.push({ container: name, network, address, isForeign });
    }
  }
  return found;
}

/**
 * Reports the undeclared connections on a host that a disconnect corrects. A container that lacks a
 * declared network, or that only has a declared container's name, needs another fix.
 */
export async function undeclaredFindingsOn(
  environment: string,
  topology: Topology,
  host: ObservedHost,
): Promise<Finding[]> {
  const attachments = await undeclaredAttachmentsOn(environment, topology, host);
  const containers = await host.session.containers();
  const isOtherwiseAsDeclared = (name: string): boolean => {
    const found = containers.get(name);
    const expected = expectedContainerOf(topology, name, host.on);
    if (!found || !expected) return false;
    return environmentOf(found) === environment && missingNetworks(found, expected).length === 0;
  };
  return attachments
    .filter(({ container, isForeign }) => isForeign || isOtherwiseAsDeclared(container))
    .map(undeclaredFinding);
}

function undeclaredFinding({ container, network, isForeign }: UndeclaredAttachment): Finding {
  const what = isForeign
    ? `the undeclared container ${container} is on the network ${network}, and may pass traffic on`
    : `the container ${container} has an undeclared link to the network ${network}`;
  const fix = sh`docker network disconnect ${operands(network, container)}`;
  return warning(isForeign ? "container-undeclared" : "container-network", what, fix);
}
