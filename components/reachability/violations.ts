import { quoteIfNeeded } from "../internal/util/quote.ts";
import { type Endpoint, type Outcome, outcomeIn } from "./connect.ts";
import {
  type ContainerEndpoint,
  type ExpectedReachability,
  LOOPBACK,
  namedEndpoints,
  ownEndpoints,
  PROBES,
  type ReachabilityQuestion,
  type Route,
  routesOf,
} from "./expectation.ts";

// Judges the outcomes of a probe's connections. This file does not import Pulumi.

/** Returns the command that follows the packets from a container to `NAME:PORT`. */
export type ExplainCommand = (from: string, target: string) => string;

/** `hosts` are SSH destinations. Without hosts, the command is for the engine's own host. */
export const explainCommandOn =
  (hosts: readonly string[]): ExplainCommand =>
  (from, target) => {
    const words = [...hosts.flatMap((host) => ["--host", host]), from, target];
    return `npx dockernet explain ${words.map(quoteIfNeeded).join(" ")}`;
  };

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
  explain: ExplainCommand = explainCommandOn([]),
): Violation[] {
  const notListening = listenerViolation(question, printed);
  if (notListening) return [notListening];
  const tried = routesOf(question).map((route) => ({
    ...route,
    outcome: outcomeIn(printed, PROBES.sender, route),
  }));
  const open = tried.filter(({ outcome }) => outcome === "open");
  if (expected === "blocked") return leaks(question, open, explain);
  if (open.length === 0) return [unreachableViolation(question, tried, explain)];
  return namedEndpoints(question, expected).flatMap((endpoint) =>
    unreached({ from: question.from.name, endpoint }, printed, explain),
  );
}

/** The question whether a container reaches an address or a DNS name outside of its application. */
export interface OutsideQuestion {
  readonly from: string;
  readonly endpoint: Endpoint;
}

/**
 * Works like {@link violationsOf}. A failed connection proves a block only if the target listens at
 * all. No probe can run inside an external target, so `blocked` needs a probe of the sender's host.
 */
export function outsideViolationsOf(
  question: OutsideQuestion,
  expected: ExpectedReachability,
  printed: string,
  explain: ExplainCommand = explainCommandOn([]),
): Violation[] {
  if (expected === "open") return unreached(question, printed, explain);
  const { from, endpoint } = question;
  if (outcomeIn(printed, PROBES.sender, endpoint) === "open") {
    const fix = `put ${from} on internal networks only, or drop its packets in the chain DOCKER-USER`;
    return [{ id: "leak-route", what: `${from} reaches ${shown(endpoint)}`, fix }];
  }
  const ofHost = outcomeIn(printed, PROBES.target, endpoint);
  if (ofHost === "open") return [];
  const what = `${shown(endpoint)} is ${ofHost} for the host of ${from} too, so the probe proves nothing`;
  return [
    { id: "listener-missing", what, fix: "name an address and a port that the host reaches" },
  ];
}

function unreached(
  { from, endpoint }: OutsideQuestion,
  printed: string,
  explain: ExplainCommand,
): Violation[] {
  const outcome = outcomeIn(printed, PROBES.sender, endpoint);
  if (outcome === "open") return [];
  const reason = outcome === "unknown" ? "the name does not resolve" : `the port is ${outcome}`;
  const what = `${from} does not reach ${shown(endpoint)}: ${reason}`;
  return [{ id: "packet-lost", what, fix: `find the cause: ${explain(from, shown(endpoint))}` }];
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

function leaks(
  { from, to }: ReachabilityQuestion,
  open: readonly Route[],
  explain: ExplainCommand,
): Violation[] {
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
      fix: `see which route or rule lets the packets pass: ${explain(from.name, shown(routed))}`,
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
  explain: ExplainCommand,
): Violation {
  const shared = tried.find(({ network = "" }) => network in from.addresses);
  if (shared) {
    return {
      id: "packet-lost",
      what: `${from.name} does not reach ${to.name}, although both are on the network ${shared.network}: ${shown(shared)} is ${shared.outcome}`,
      fix: `find the cause: ${explain(from.name, `${to.name}:${port}`)}`,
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
