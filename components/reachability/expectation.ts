import {
  connectCommand,
  connectIfRouted,
  type Endpoint,
  inNetworkOf,
  type ProbeImage,
} from "./connect.ts";

// Chooses the connections that show whether a container reaches a port of another container.
// This file does not import Pulumi.

export type ExpectedReachability = "open" | "blocked";

/** The sender or the target of a probe, as the engine reports that container. */
export interface ContainerEndpoint {
  readonly name: string;
  /** The container's IPv4 address on each network, by network name. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The container's published ports. `inside` is the port within the container. */
  readonly published: readonly (Endpoint & { readonly inside: number })[];
}

export interface ReachabilityQuestion {
  readonly from: ContainerEndpoint;
  readonly to: ContainerEndpoint;
  readonly port: number;
  /**
   * The target container's networks whose addresses the sending container may try. A bridge network
   * of another host is left out, because every host uses the same subnets for its own bridges.
   */
  readonly visibleNetworks: readonly string[];
  /**
   * The target container's networks on which its Docker host has no address, such as overlay
   * networks; see {@link isHiddenFromHost}.
   */
  readonly hiddenNetworks: readonly string[];
  /** The addresses of the target container's host, at which the sender tries published ports. */
  readonly hostAddresses: readonly string[];
  /**
   * True if the sender has the network namespace of the target's host, and so reaches that host's
   * loopback.
   */
  readonly isOnHost: boolean;
  /** The DNS name by which the sender must reach an open port, besides an address. */
  readonly name?: string | undefined;
}

/**
 * An address and port at which to try the target container: its address on `network` or, if
 * `network` is undefined, a port that it publishes on its host.
 */
export interface Route extends Endpoint {
  readonly network?: string;
}

const BRIDGE_OPTION = "com.docker.network.bridge";

/**
 * True if the Docker host has no address on a network with this driver and these options, and so no
 * route to the network's subnet. The host forwards packets for that subnet to its default gateway.
 */
export const isHiddenFromHost = (
  driver: string,
  options: Readonly<Record<string, string>>,
): boolean =>
  driver === "overlay" ||
  options[`${BRIDGE_OPTION}.gateway_mode_ipv4`] === "isolated" ||
  options[`${BRIDGE_OPTION}.inhibit_ipv4`] === "true";

export interface TargetNetwork {
  readonly name: string;
  readonly driver: string;
  readonly options: Readonly<Record<string, string>>;
}

/** Sorts the target's networks for a sender on the target's host, or on another host. */
export function networksToTry(
  networks: readonly TargetNetwork[],
  isSameHost: boolean,
): Pick<ReachabilityQuestion, "visibleNetworks" | "hiddenNetworks"> {
  const visible = networks.filter(({ driver }) => isSameHost || driver === "overlay");
  const hidden = networks.filter(({ driver, options }) => isHiddenFromHost(driver, options));
  return {
    visibleNetworks: visible.map(({ name }) => name),
    hiddenNetworks: hidden.map(({ name }) => name),
  };
}

/** The labels that tell the sender's probe and the target's probe apart in the output. */
export const PROBES = { sender: "sender", target: "target" } as const;

export const LOOPBACK = "127.0.0.1";

/**
 * Returns the endpoints at which the target container connects to itself, to verify that it
 * listens. If the target does not listen, a failed connection from the sender proves nothing.
 */
export const ownEndpoints = ({ to, port }: Pick<ReachabilityQuestion, "to" | "port">): Endpoint[] =>
  [...Object.values(to.addresses), LOOPBACK].map((address) => ({ address, port }));

/**
 * Returns the endpoints at which the sending container tries to reach the target container. The
 * endpoints are addresses and not names, because a name that does not resolve proves nothing about
 * the network.
 */
export function routesOf({
  to,
  port,
  visibleNetworks,
  hostAddresses,
  isOnHost,
}: ReachabilityQuestion): Route[] {
  const overNetworks = Object.entries(to.addresses)
    .filter(([network]) => visibleNetworks.includes(network))
    .map(([network, address]) => ({ network, address, port }));
  const throughHost = to.published
    .filter(({ inside, address }) => inside === port && (isOnHost || !address.startsWith("127.")))
    .flatMap(({ address, port: hostPort }) =>
      (address === "0.0.0.0" ? hostAddresses : [address]).map((each) => ({
        address: each,
        port: hostPort,
      })),
    );
  return [...overNetworks, ...throughHost];
}

/** Applications connect by name, so an open port must be reachable by the target's name too. */
export const namedEndpoints = (
  { name, port }: ReachabilityQuestion,
  expected: ExpectedReachability,
): Endpoint[] => (expected === "open" && name !== undefined ? [{ address: name, port }] : []);

/**
 * Returns the commands that try a TCP connection to each of the target's addresses from the sending
 * container's network namespace. The commands run on the sender's host.
 */
export function senderCommands(
  { from, hiddenNetworks }: ReachabilityQuestion,
  routes: readonly Route[],
  senderId: string,
  image: ProbeImage,
): string[][] {
  const namespace = `container:${senderId}`;
  const mayLeaveHost = ({ network = "" }: Route): boolean =>
    hiddenNetworks.includes(network) && !(network in from.addresses);
  const safeRoutes = routes.filter((route) => !mayLeaveHost(route));
  const guardedCommands = routes
    .filter(mayLeaveHost)
    .map((route) => connectIfRouted(namespace, image, PROBES.sender, route));
  const safeCommand = inNetworkOf(namespace, image, connectCommand(PROBES.sender, safeRoutes));
  return [safeCommand, ...guardedCommands];
}
