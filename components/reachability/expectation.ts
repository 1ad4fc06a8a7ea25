import { quoteIfNeeded } from "../lib/util/quote.ts";
import {
  connectCommand,
  connectIfRouted,
  type Endpoint,
  inNetworkOf,
  type Outcome,
  outcomeIn,
} from "./connect.ts";

// Chooses the connections that show whether a container reaches a port of another container, and
// judges their outcomes. This file does not import Pulumi.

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
}

/**
 * An address and port at which to try the target container: its address on `network` or, if
 * `network` is undefined, a port that it publishes on its host.
 */
interface Route extends Endpoint {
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

/** The labels that tell the sender's probe and the target's probe apart in the output. */
export const PROBES = { sender: "sender", target: "target" } as const;

const LOOPBACK = "127.0.0.1";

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

/**
 * Returns the commands that try a TCP connection to each of the target's addresses from the sending
 * container's network namespace. The commands run on the sender's host.
 */
export function senderCommands(
  { from, hiddenNetworks }: ReachabilityQuestion,
  routes: readonly Route[],
  senderId: string,
  image: string,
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

/** The reason why a connection is not open or not blocked as expected, with a fix. */
export interface Violation {
  readonly id:
    | "listener-missing"
    | "listener-address"
    | "leak-network"
    | "leak-route"
    | "leak-published"
    | "no-shared-network"
    | "packet-lost";
  readonly what: string;
  /**
   * If the violation is `leak-network`, the network that connects the two containers although they
   * should not reach each other.
   */
  readonly network?: string;
  readonly fix: string;
}

const shown = ({ address, port }: Endpoint): string => `${address}:${port}`;

/**
 * Returns the ways in which the TCP probes' output contradicts the expectation that the connection
 * is open or blocked. Throws a ProbeFailure if a probe could not run.
 */
export function violationsOf(
  question: ReachabilityQuestion,
  expected: ExpectedReachability,
  printed: string,
): Violation[] {
  const notListening = listenerViolation(question, printed);
  if (notListening) return [notListening];
  const tried = routesOf(question).map((route) => ({
    ...route,
    outcome: outcomeIn(printed, PROBES.sender, route),
  }));
  const open = tried.filter(({ outcome }) => outcome === "open");
  if (expected === "blocked") return leaks(question, open);
  return open.length > 0 ? [] : [unreachableViolation(question, tried)];
}

function listenerViolation(
  { to, port }: ReachabilityQuestion,
  printed: string,
): Violation | undefined {
  const listening = ownEndpoints({ to, port }).filter(
    (endpoint) => outcomeIn(printed, PROBES.target, endpoint) === "open",
  );
  if (listening.some(({ address }) => address !== LOOPBACK)) return undefined;
  if (listening.length > 0) {
    const what = `${to.name} listens on port ${port} only on its loopback, so no other container could reach that port`;
    return {
      id: "listener-address",
      what,
      fix: `make ${to.name} listen on 0.0.0.0, or remove the expectation`,
    };
  }
  const what = `nothing listens on port ${port} of ${to.name}, so the probe proves nothing`;
  return {
    id: "listener-missing",
    what,
    fix: `correct the port, or see why the service does not listen: docker logs ${quoteIfNeeded(to.name)}`,
  };
}

function leaks({ from, to }: ReachabilityQuestion, open: readonly Route[]): Violation[] {
  const overNetworks = open.filter(({ network }) => network !== undefined);
  const shared = overNetworks.filter(({ network = "" }) => network in from.addresses);
  const found = shared.map(
    ({ network = "", ...endpoint }): Violation => ({
      id: "leak-network",
      what: `${from.name} reaches ${to.name} at ${shown(endpoint)}, because both are on the network ${network}`,
      network,
      fix: `take one of the two containers off that network: in its declaration, or with docker network disconnect if it was connected by hand`,
    }),
  );
  // If the containers share a network, the target also responds at its other addresses through that
  // network. Do not report those addresses as a second isolation leak.
  const routed = shared.length === 0 ? overNetworks[0] : undefined;
  if (routed) {
    found.push({
      id: "leak-route",
      what: `${from.name} reaches ${to.name} at ${shown(routed)}, although they share no network`,
      fix: `see which route or rule lets the packets pass: npx dockernet explain ${quoteIfNeeded(from.name)} ${quoteIfNeeded(shown(routed))}`,
    });
  }
  const published = open.find(({ network }) => network === undefined);
  if (published) {
    found.push({
      id: "leak-published",
      what: `${from.name} reaches ${to.name} through the published port ${shown(published)}`,
      fix: `do not publish that port of ${to.name}, or publish the port on 127.0.0.1`,
    });
  }
  return found;
}

function unreachableViolation(
  { from, to, port }: ReachabilityQuestion,
  tried: readonly (Route & { readonly outcome: Outcome })[],
): Violation {
  const shared = tried.find(({ network = "" }) => network in from.addresses);
  if (shared) {
    return {
      id: "packet-lost",
      what: `${from.name} does not reach ${to.name}, although both are on the network ${shared.network}: ${shown(shared)} is ${shared.outcome}`,
      fix: `find the cause as root on the engine's host: npx dockernet explain ${quoteIfNeeded(from.name)} ${quoteIfNeeded(`${to.name}:${port}`)}`,
    };
  }
  const networksOf = ({ addresses }: ContainerEndpoint) =>
    Object.keys(addresses).join(", ") || "no network";
  return {
    id: "no-shared-network",
    what: `${from.name} does not reach ${to.name}: ${from.name} is on ${networksOf(from)}, and ${to.name} on ${networksOf(to)}`,
    fix: "put both containers on one network",
  };
}
