import type { Engine } from "../lib/pulumi/engine.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import {
  type ContainerEndpoint,
  isHiddenFromHost,
  type ReachabilityQuestion,
} from "./expectation.ts";

/**
 * Thrown if a reachability probe's sending or target container is missing, is stopped or has no
 * address.
 */
export class EndProblem extends Error {}

/**
 * The question whether one container reaches a port of another container on the same engine. The
 * TCP probes run in the network namespaces of the containers `senderId` and `targetId`.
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
  engine: Engine,
  from: string,
  to: string,
  port: number,
): Promise<AskedOnEngine> {
  const [sender, target] = await Promise.all([
    withNetworkOwner(engine, "from", from),
    withNetworkOwner(engine, "to", to),
  ]);
  const targetEnd = endOf(target);
  if (Object.keys(targetEnd.addresses).length === 0) {
    throw new EndProblem(
      `to: ${targetEnd.name} has no address of its own. Put the container on a network`,
    );
  }
  const senderEnd = endOf(sender);
  const isOnHost = sender.owner.HostConfig.NetworkMode === "host";
  const targetNetworks = Object.keys(targetEnd.addresses);
  const hiddenNetworks = (await engine.inspectNetworks(targetNetworks))
    .filter(({ Driver, Options }) => isHiddenFromHost(Driver, Options ?? {}))
    .map(({ Name }) => Name);
  return {
    senderId: sender.container.Id,
    targetId: target.container.Id,
    from: senderEnd,
    to: targetEnd,
    port,
    visibleNetworks: targetNetworks,
    hiddenNetworks,
    hostAddresses: isOnHost
      ? ["127.0.0.1"]
      : await engine.bridgeGateways(Object.keys(senderEnd.addresses)),
    isOnHost,
  };
}

interface Joined {
  readonly container: InspectedContainer;
  /**
   * The container that owns the network namespace: the container itself, or the container ID if the
   * network mode is `container:ID`.
   */
  readonly owner: InspectedContainer;
}

async function withNetworkOwner(engine: Engine, argument: string, name: string): Promise<Joined> {
  const container = await running(engine, argument, name);
  const joined = /^container:(.+)$/.exec(container.HostConfig.NetworkMode)?.[1];
  return {
    container,
    owner: joined === undefined ? container : await running(engine, argument, joined),
  };
}

async function running(
  engine: Engine,
  argument: string,
  name: string,
): Promise<InspectedContainer> {
  const found = await engine.inspect(name);
  if (!found) {
    throw new EndProblem(
      `${argument}: the engine has no container ${JSON.stringify(name)}. Give the containerId of a container on this resource's engine, ` +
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
