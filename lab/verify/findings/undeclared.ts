import { stackLabels } from "../../../components/lib/util/identity.ts";
import type { Topology } from "../../../stacks/topology/topology.ts";
import { ownContainers } from "../../hosts/containers.ts";
import { labelled } from "../../hosts/labels.ts";
import { observe } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { identityOf } from "../declared/ours.ts";
import { expectedOf } from "./expected.ts";

/** A container's place on a network that the environment does not declare. */
export interface UndeclaredAttachment {
  readonly container: string;
  readonly network: string;
  /** Empty if the container has no address there. */
  readonly address: string;
  /**
   * True for somebody else's container on a network of the environment; false for a container of
   * the environment.
   */
  readonly isForeign: boolean;
}

/** A swarm connects the tasks of a service with a published port to this network. */
const INGRESS = "ingress";

/** What has been connected to the environment's networks, or to its containers, on a host. */
export async function undeclaredOn(
  environment: string,
  topology: Topology,
  host: ObservedHost,
): Promise<UndeclaredAttachment[]> {
  const seen = observe(host.session);
  const [containers, networks] = await Promise.all([seen.containers(), seen.networks()]);
  const labels = stackLabels(identityOf(environment));
  const ownNetworks = labelled(networks, labels).map(({ name }) => name);
  const ownIds = new Set(ownContainers(containers, labels).map(({ id }) => id));

  const found: UndeclaredAttachment[] = [];
  for (const [name, { id, running, addresses }] of containers) {
    const declared = expectedOf(topology, name, host.on)?.networks;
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
