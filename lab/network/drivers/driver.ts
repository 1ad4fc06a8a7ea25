import type { Container } from "../../hosts/containers.ts";
import type { Finding } from "../../hosts/finding.ts";
import type { Interface } from "../../hosts/interfaces.ts";
import type { Network } from "../../hosts/networks.ts";
import type { VethLink } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";

/** A container with an address on a network, and the interfaces in it and on its host. */
export interface AttachedContainer {
  readonly container: Container;
  readonly network: Network;
  /** All of the container's veth pairs, also to other networks. */
  readonly cables: readonly VethLink[];
  readonly inside: readonly Interface[];
  readonly outside: readonly Interface[];
}

/**
 * Everything that `lab` knows of the networks of one driver. Each is defined in the file of its
 * name in this folder.
 */
export interface Driver {
  /** What such a network is: `a bridge network`. */
  readonly what: string;
  /**
   * Faults of such a network on a host.
   * @default - none
   */
  findings?(host: ObservedHost, network: Network): Promise<Finding[]>;
  /**
   * Faults of a container's connection to such a network.
   * @default - not checked
   */
  wiring?(host: Pick<ObservedHost, "name">, wired: AttachedContainer): Finding[];
  /**
   * Describes the network on a host, as rows of a label and a value.
   * @default - nothing
   */
  look?(host: ObservedHost, network: Network): Promise<string[][]>;
}

/** Docker's name server in the containers of user-defined networks (libnetwork, resolver). */
const NAME_SERVER = "127.0.0.11 in each container, which resolves all their names";

export const addressRows = ({ subnets, gateway, name }: Network): string[][] => [
  ["subnet", subnets.join(", ") || "none"],
  ["gateway", gateway ?? "none"],
  [
    "names",
    name === "bridge"
      ? "none: docker0 has no name server, only legacy links give names"
      : NAME_SERVER,
  ],
];

/** A row for each container on a network. */
export const containerRows = (
  containers: ReadonlyMap<string, Container>,
  { name }: Network,
): string[][] =>
  [...containers.values()]
    .filter(({ addresses }) => name in addresses)
    .map((each) => ["container", `${each.name}, ${each.addresses[name]}`]);
