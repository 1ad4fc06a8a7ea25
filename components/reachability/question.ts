import type { EngineReader } from "../internal/util/engineReader.ts";
import type { InspectedContainer } from "../internal/util/inspected.ts";
import { type ContainerEndpoint, networksToTry, type ReachabilityQuestion } from "./expectation.ts";

/**
 * Thrown if a reachability probe's sending or target container is missing, is stopped or has no
 * address.
 */
export class EndProblem extends Error {}

/**
 * The question whether one container reaches a port of another container. The TCP probes run
 * in the network namespaces of the containers `senderId` and `targetId`.
 */
export interface AskedOnEngine extends ReachabilityQuestion {
  readonly senderId: string;
  readonly targetId: string;
}

/**
 * Reads the sender and the target from their engine. Throws an EndProblem if a container is missing
 * or stopped, and another error if the engine cannot be read.
 */
export async function askEngine(
  engine: EngineReader,
  from: string,
  to: string,
  port: number,
): Promise<AskedOnEngine> {
  const [sender, target] = await Promise.all([
    readEnd(engine, "from", from),
    readEnd(engine, "to", to),
  ]);
  return questionBetween(sender, target, port);
}

/** The running sender or target of a probe. */
export interface End<Reader extends EngineReader = EngineReader> {
  readonly engine: Reader;
  readonly id: string;
  readonly endpoint: ContainerEndpoint;
  /** True if the container has the network namespace of its host. */
  readonly isOnHost: boolean;
}

/** A container's name or id, or what the engine has just said about the container. */
type Given = string | InspectedContainer;

/** Throws an EndProblem, which names `argument`, if the container is missing or stopped. */
export async function readEnd<Reader extends EngineReader>(
  engine: Reader,
  argument: string,
  given: Given,
): Promise<End<Reader>> {
  const joined = await withNetworkOwner(engine, argument, given);
  const isOnHost = joined.owner.HostConfig.NetworkMode === "host";
  return { engine, id: joined.container.Id, endpoint: endOf(joined), isOnHost };
}

export async function questionBetween(
  sender: End,
  target: End,
  port: number,
): Promise<AskedOnEngine> {
  const names = Object.keys(target.endpoint.addresses);
  if (names.length === 0) {
    throw new EndProblem(
      `to: ${target.endpoint.name} has no address of its own. Put the container on a network`,
    );
  }
  const networks = (await target.engine.inspectNetworks(names)).map(
    ({ Name, Driver, Options }) => ({
      name: Name,
      driver: Driver,
      options: Options ?? {},
    }),
  );
  const isSameHost = sender.engine === target.engine;
  return {
    senderId: sender.id,
    targetId: target.id,
    from: sender.endpoint,
    to: target.endpoint,
    port,
    ...networksToTry(networks, isSameHost),
    hostAddresses: await (isSameHost ? ownHostAddresses(sender) : otherHostAddresses(target)),
    isOnHost: isSameHost && sender.isOnHost,
  };
}

const ownHostAddresses = async ({ engine, endpoint, isOnHost }: End): Promise<string[]> =>
  isOnHost ? ["127.0.0.1"] : engine.bridgeGateways(Object.keys(endpoint.addresses));

/** Returns where other hosts may reach a container's published ports. */
async function otherHostAddresses({ engine, endpoint }: End): Promise<string[]> {
  if (endpoint.published.length === 0) return [];
  const { NodeAddr = "" } = await engine.swarm();
  // A port that is forwarded to the workstation's loopback means nothing on another host.
  return [...new Set([NodeAddr, engine.sshAddress ?? ""])].filter(
    (each) => !/^(127\.|localhost$|::1$|$)/.test(each),
  );
}

interface Joined {
  readonly container: InspectedContainer;
  /**
   * The container that owns the network namespace: the container itself, or the container ID if the
   * network mode is `container:ID`.
   */
  readonly owner: InspectedContainer;
}

async function withNetworkOwner(
  engine: EngineReader,
  argument: string,
  given: Given,
): Promise<Joined> {
  const container = await running(engine, argument, given);
  const joined = /^container:(.+)$/.exec(container.HostConfig.NetworkMode)?.[1];
  return {
    container,
    owner: joined === undefined ? container : await running(engine, argument, joined),
  };
}

async function running(
  engine: EngineReader,
  argument: string,
  given: Given,
): Promise<InspectedContainer> {
  const found = typeof given === "string" ? await engine.inspect(given) : given;
  if (!found) {
    throw new EndProblem(
      `${argument}: the engine has no container ${JSON.stringify(given)}. Give the containerId of a container on this resource's engine, ` +
        "or run pulumi up --refresh if the container was removed",
    );
  }
  if (found.State.Status === "running") return found;
  throw new EndProblem(
    `${argument}: the container ${found.Name.slice(1)} is ${found.State.Status}. pulumi up --refresh starts a stopped container`,
  );
}

function endOf({ container, owner: { NetworkSettings } }: Joined): ContainerEndpoint {
  const addresses = Object.entries(NetworkSettings.Networks ?? {})
    .filter(([, { IPAddress }]) => IPAddress !== "")
    .map(([network, { IPAddress }]) => [network, IPAddress] as const);
  const published = Object.entries(NetworkSettings.Ports ?? {})
    .filter(([inside]) => inside.endsWith("/tcp"))
    .flatMap(([inside, bindings]) =>
      (bindings ?? []).map(({ HostIp, HostPort }) => ({
        address: HostIp,
        port: Number(HostPort),
        inside: Number.parseInt(inside, 10),
      })),
    );
  return {
    name: container.Name.slice(1),
    addresses: Object.fromEntries(addresses.sort()),
    published: published.filter(({ address }) => !address.includes(":")),
  };
}
