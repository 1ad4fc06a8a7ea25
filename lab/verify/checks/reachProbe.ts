import { GWBRIDGE } from "../../../components/lib/util/dockerNames.ts";
import {
  connectCommand,
  type Endpoint,
  inNetworkOf,
  outcomeIn,
  ProbeFailure,
} from "../../../components/reachability/connect.ts";
import {
  type ContainerEndpoint,
  ownEndpoints,
  PROBES,
  type ReachabilityQuestion,
  routesOf,
  type Violation,
  violationsOf,
} from "../../../components/reachability/expectation.ts";
import type { Probed } from "../../../stacks/checks/fields.ts";
import type { CheckOf } from "../../../stacks/checks/kinds.ts";
import { LOCAL } from "../../../stacks/settings/fields.ts";
import { type Container, publishedPorts } from "../../hosts/containers.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { running } from "../../hosts/required.ts";
import type { HostSession, HostSessions } from "../../hosts/session.ts";

// The probe of the component `Reachability`, for the checks of an application.

type ReachCheck = CheckOf<"reach">;

export interface Verdict {
  /** Empty if the expectation holds. */
  readonly breaches: readonly Violation[];
  /** The sender's connections, each with its outcome. */
  readonly tried: string;
}

/**
 * Connects from the network namespace `network` (`host` or `container:ID`) of a host, and returns
 * what the probe prints.
 */
type Connect = (
  on: string | undefined,
  network: string,
  label: string,
  to: readonly Endpoint[],
) => Promise<string>;

/** Throws a ProbeError if the probe cannot run. */
export async function probeReach(check: ReachCheck, sessions: HostSessions): Promise<Verdict> {
  const connect: Connect = async (on, network, label, endpoints) => {
    const image = check.images?.[on ?? LOCAL];
    if (image === undefined)
      throw new ProbeError("the probe could not run: the last up has not brought its image");
    const { ok, text } = await sessions(on).outcome(
      inNetworkOf(network, image, connectCommand(label, endpoints)),
    );
    // Also if there is no endpoint whose outcome could be missing.
    if (!ok)
      throw new ProbeError(
        `the probe could not run: ${text.split("\n").find((line) => /error/i.test(line)) ?? text}`,
      );
    return text;
  };
  try {
    const { to } = check;
    if ("address" in to) return await probeOutside(check, to.address, sessions, connect);
    return await probeService(check, to, sessions, connect);
  } catch (error) {
    throw error instanceof ProbeFailure ? new ProbeError(error.message) : error;
  }
}

async function probeService(
  check: ReachCheck,
  to: Probed,
  sessions: HostSessions,
  connect: Connect,
): Promise<Verdict> {
  const { from, port, expect, name } = check;
  const [sender, target] = await Promise.all([joined(sessions, from), joined(sessions, to)]);
  const question = await questionOf(check, to, sender, target, sessions);
  // The application connects by name, so the name must lead there too.
  const byName = expect === "open" && name !== undefined ? [{ address: name, port }] : [];
  const endpoints = [...byName, ...routesOf(question)];
  const outputs = await Promise.all([
    connect(to.on, `container:${target.container.id}`, PROBES.target, ownEndpoints(question)),
    connect(from.on, `container:${sender.container.id}`, PROBES.sender, endpoints),
  ]);
  const printed = outputs.join("\n");
  const breaches = violationsOf(question, expect, printed);
  return {
    breaches:
      breaches.length > 0
        ? breaches
        : byName.flatMap((endpoint) => unreached(from, endpoint, printed)),
    tried:
      outcomesOf(endpoints, printed) ||
      "the target has no address that is valid on the sender's host",
  };
}

/** Probes an address or a name that the user has given. */
async function probeOutside(
  { from, port, expect }: ReachCheck,
  address: string,
  sessions: HostSessions,
  connect: Connect,
): Promise<Verdict> {
  const endpoint = { address, port };
  const { id } = await running(sessions(from.on), from.container);
  const printed = await connect(from.on, `container:${id}`, PROBES.sender, [endpoint]);
  const tried = outcomesOf([endpoint], printed);
  if (expect === "open") return { breaches: unreached(from, endpoint, printed), tried };

  const shown = `${address}:${port}`;
  if (outcomeIn(printed, PROBES.sender, endpoint) === "open") {
    const fix = `put ${from.container} on internal networks only, or drop its packets in the chain DOCKER-USER`;
    return {
      breaches: [{ id: "leak-route", what: `${from.container} reaches ${shown}`, fix }],
      tried,
    };
  }
  // No probe can run in that target, so the sender's host shows whether the target listens.
  const ofHost = outcomeIn(
    await connect(from.on, "host", PROBES.target, [endpoint]),
    PROBES.target,
    endpoint,
  );
  if (ofHost === "open") return { breaches: [], tried };
  const what = `${shown} is ${ofHost} for the host of ${from.container} too, so the probe proves nothing`;
  return {
    breaches: [
      { id: "listener-missing", what, fix: "name an address and a port that the host reaches" },
    ],
    tried,
  };
}

function unreached({ container }: Probed, endpoint: Endpoint, printed: string): Violation[] {
  const outcome = outcomeIn(printed, PROBES.sender, endpoint);
  if (outcome === "open") return [];
  const reason = outcome === "unknown" ? "the name does not resolve" : `the port is ${outcome}`;
  const what = `${container} does not reach ${endpoint.address}:${endpoint.port}: ${reason}`;
  return [{ id: "packet-lost", what, fix: "npx lab explain names the cause" }];
}

const outcomesOf = (endpoints: readonly Endpoint[], printed: string): string =>
  endpoints
    .map((each) => `${each.address}:${each.port} ${outcomeIn(printed, PROBES.sender, each)}`)
    .join(", ");

interface Joined {
  readonly container: Container;
  /** The container whose network namespace it has: usually itself. */
  readonly owner: Container;
}

async function joined(sessions: HostSessions, { container, on, owner }: Probed): Promise<Joined> {
  const session = sessions(on);
  return {
    container: await running(session, container),
    owner: await running(session, owner?.container ?? container),
  };
}

const endOf = ({ container, owner }: Joined): ContainerEndpoint => ({
  name: container.name,
  addresses: Object.fromEntries(
    Object.entries(owner.addresses).filter(([, address]) => address !== ""),
  ),
  published: publishedPorts(owner),
});

async function questionOf(
  { from, port, targetHost }: ReachCheck,
  to: Probed,
  sender: Joined,
  target: Joined,
  sessions: HostSessions,
): Promise<ReachabilityQuestion> {
  const ends = { from: endOf(sender), to: endOf(target), port };
  const targetNetworks = Object.keys(ends.to.addresses);
  if (targetNetworks.length === 0)
    throw new ProbeError(`the container ${to.container} has no address`);
  if (from.on !== to.on) {
    const networks = await sessions(to.on).networks();
    const visibleNetworks = targetNetworks.filter(
      (name) => networks.get(name)?.driver === "overlay",
    );
    return {
      ...ends,
      visibleNetworks,
      hostAddresses: targetHost === undefined ? [] : [targetHost],
      isOnHost: false,
    };
  }
  const isOnHost = sender.owner.details.networkMode === "host";
  const hostAddresses = isOnHost
    ? ["127.0.0.1"]
    : await bridgeGateways(sessions(from.on), ends.from);
  return { ...ends, visibleNetworks: targetNetworks, hostAddresses, isOnHost };
}

/**
 * The addresses at which a container reaches its host. From an overlay, that is the address on the
 * bridge that leads outside.
 */
async function bridgeGateways(
  session: HostSession,
  { addresses }: ContainerEndpoint,
): Promise<string[]> {
  const all = await session.networks();
  const own = Object.keys(addresses).flatMap((name) => all.get(name) ?? []);
  const leadsOutside = own.some(({ driver, internal }) => driver === "overlay" && !internal);
  const outward = leadsOutside ? all.get(GWBRIDGE) : undefined;
  return [...own, outward].flatMap(
    (network) => (network?.driver === "bridge" && network.gateway) || [],
  );
}
