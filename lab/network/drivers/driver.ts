import type { Finding } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import type { Interface } from "../../hosts/interfaces.ts";
import type { Network } from "../../hosts/networks.ts";
import type { VethLink } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";

/**
 * A container that has an address on a network, with the container's interfaces (`inside`) and its
 * host's interfaces (`outside`).
 */
export interface AttachedContainer {
  readonly container: Container;
  readonly network: Network;
  /** All of the container's veth pairs, including the pairs that lead to other networks. */
  readonly cables: readonly VethLink[];
  readonly inside: readonly Interface[];
  readonly outside: readonly Interface[];
}

/**
 * Defines how the `lab` command checks and describes the networks of one Docker network driver.
 * Each driver is implemented in this folder, in a file named after the driver.
 */
export interface Driver {
  /** A phrase that describes a network of this driver, such as `a bridge network`. */
  readonly what: string;
  /**
   * Returns the problems of a network of this driver on one host.
   * @default - no problems are reported
   */
  findings?(host: ObservedHost, network: Network): Promise<Finding[]>;
  /**
   * Returns the problems with a container's connection to a network of this driver.
   * @default - not checked
   */
  wiring?(host: ObservedHost, wired: AttachedContainer): Finding[] | Promise<Finding[]>;
  /**
   * Describes a network of this driver on one host, as rows that each hold a label and a value.
   * @default - no rows
   */
  look?(host: ObservedHost, network: Network): Promise<string[][]>;
}

/**
 * Describes the embedded DNS server that Docker gives to containers on user-defined networks (see
 * libnetwork's resolver).
 */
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

/**
 * Returns one row of CLI output for each container on a network, with the container's name and
 * address.
 */
export const containerRows = (
  containers: ReadonlyMap<string, Container>,
  { name }: Network,
): string[][] =>
  [...containers.values()]
    .filter(({ addresses }) => name in addresses)
    .map((each) => ["container", `${each.name}, ${each.addresses[name]}`]);
