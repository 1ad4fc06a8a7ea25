import type { Container } from "../observe/containers.ts";
import type { Finding } from "../observe/finding.ts";
import type { Interface } from "../observe/interfaces.ts";
import type { Network } from "../observe/networks.ts";
import type { Cable, Host } from "../observe/observe.ts";

/** A container on a network, and its cable there if that could be found. */
export interface Attached {
  readonly container: Container;
  readonly network: Network;
  readonly cable: Cable | undefined;
}

/** A container with an address on a network, and the interfaces in it and on its host. */
export interface Wired extends Omit<Attached, "cable"> {
  /** All of the container's cables, also to other networks. */
  readonly cables: readonly Cable[];
  readonly inside: readonly Interface[];
  readonly outside: readonly Interface[];
}

/** Everything that `lab` knows of the networks of one driver. Each is defined in the file of its name in this folder. */
export interface Driver {
  /** What such a network is: `a bridge network`. */
  readonly what: string;
  /**
   * What is wrong with one on a host.
   * @default - nothing can be
   */
  findings?(host: Host, network: Network): Promise<Finding[]>;
  /**
   * What is wrong with a container's connection to one.
   * @default - nothing is known of it
   */
  wiring?(host: Pick<Host, "name">, wired: Wired): Finding[];
  /**
   * What a host has of one, as rows of a label and a value.
   * @default - nothing
   */
  look?(host: Host, network: Network): Promise<string[][]>;
  /** The way of a container's packets out of it, hop by hop: what passes them, and how. */
  way(host: Host, attached: Attached): Promise<string[][]>;
}

/** Docker's name server in the containers of user-defined networks (libnetwork, resolver). */
const NAME_SERVER = "127.0.0.11 in each container, which knows the names of all";

export const addressRows = ({ subnets, gateway, name }: Network): string[][] => [
  ["subnet", subnets.join(", ") || "none"],
  ["gateway", gateway ?? "none"],
  ["names", name === "bridge" ? "none: docker0 has no name server, only legacy links give names" : NAME_SERVER],
];

/** A row for each container on a network. */
export const containerRows = (containers: ReadonlyMap<string, Container>, { name }: Network): string[][] =>
  [...containers.values()]
    .filter(({ addresses }) => name in addresses)
    .map((each) => ["container", `${each.name}, ${each.addresses[name]}`]);
