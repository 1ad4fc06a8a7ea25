import { word } from "../lib/util/quote.ts";
import { type Endpoint, type Outcome, outcomeIn } from "./connect.ts";

// Which connections decide whether one container reaches a port of another, and what their outcomes
// mean. It needs no Pulumi.

export type ExpectedReachability = "open" | "blocked";

/** A container at one end, as its engine describes it. */
export interface ContainerEndpoint {
  readonly name: string;
  /** Its IPv4 address on each network. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The ports that its host publishes for it. */
  readonly published: readonly (Endpoint & { readonly inside: number })[];
}

export interface ReachabilityQuestion {
  readonly from: ContainerEndpoint;
  readonly to: ContainerEndpoint;
  readonly port: number;
  /**
   * The target's networks whose addresses mean the target on the sender's host. Every host has its
   * own bridges, with the same subnets.
   */
  readonly visibleNetworks: readonly string[];
  /** The addresses at which the sender would reach the target's host. */
  readonly hostAddresses: readonly string[];
  /**
   * True if the sender has the network namespace of the target's host, and so reaches that host's
   * loopback.
   */
  readonly isOnHost: boolean;
}

/** A way from the sender to the target: over a network, or through a published port. */
interface Route extends Endpoint {
  readonly network?: string;
}

/** The labels of the two probes. */
export const PROBES = { sender: "sender", target: "target" } as const;

const LOOPBACK = "127.0.0.1";

/**
 * The connections that the target makes to itself. They show whether it listens, without which a
 * failed connection proves nothing.
 */
export const ownEndpoints = ({ to, port }: Pick<ReachabilityQuestion, "to" | "port">): Endpoint[] =>
  [...Object.values(to.addresses), LOOPBACK].map((address) => ({ address, port }));

/**
 * The connections that the sender tries. They go to addresses, because a name that does not resolve
 * proves nothing.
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

/** Why an expectation does not hold. */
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
  /** The shared network that is the cause. */
  readonly network?: string;
  readonly fix: string;
}

const shown = ({ address, port }: Endpoint): string => `${address}:${port}`;

/** Judges the output of both probes. Throws a ProbeFailure if a probe could not run. */
export function violationsOf(
  question: ReachabilityQuestion,
  expected: ExpectedReachability,
  printed: string,
): Violation[] {
  const notListening = listenerBreach(question, printed);
  if (notListening) return [notListening];
  const tried = routesOf(question).map((route) => ({
    ...route,
    outcome: outcomeIn(printed, PROBES.sender, route),
  }));
  const open = tried.filter(({ outcome }) => outcome === "open");
  if (expected === "blocked") return leaks(question, open);
  return open.length > 0 ? [] : [noWay(question, tried)];
}

function listenerBreach(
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
    fix: `correct the port, or see why the service does not listen: docker logs ${word(to.name)}`,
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
  // Over a shared network, the target's other addresses may answer too.
  const [routed] = shared.length === 0 ? overNetworks : [];
  if (routed) {
    found.push({
      id: "leak-route",
      what: `${from.name} reaches ${to.name} at ${shown(routed)}, although they share no network`,
      fix: `see which route or rule lets the packets pass: npx dockernet explain ${word(from.name)} ${word(shown(routed))}`,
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

function noWay(
  { from, to, port }: ReachabilityQuestion,
  tried: readonly (Route & { readonly outcome: Outcome })[],
): Violation {
  const shared = tried.find(({ network = "" }) => network in from.addresses);
  if (shared) {
    return {
      id: "packet-lost",
      what: `${from.name} does not reach ${to.name}, although both are on the network ${shared.network}: ${shown(shared)} is ${shared.outcome}`,
      fix: `find the cause as root on the engine's host: npx dockernet explain ${word(from.name)} ${word(`${to.name}:${port}`)}`,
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
