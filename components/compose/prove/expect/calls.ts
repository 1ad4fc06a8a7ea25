import type { InspectedContainer, InspectedEndpoint } from "../../../internal/util/inspected.ts";
import { addressInProc, bracketedIpv6 } from "../../../internal/util/procNet.ts";

// Tells from the kernel's socket tables whether one container uses a TCP port of another container.

interface SocketEnd {
  readonly address: string;
  readonly port: number;
}

export interface TcpSocket {
  readonly local: SocketEnd;
  readonly remote: SocketEnd;
  readonly state: string;
}

/** State codes of /proc/net/tcp. */
const ESTABLISHED = "01";
const LISTENING = "0A";

/** Parses /proc/net/tcp and /proc/net/tcp6. */
export function parseSockets(table: string): TcpSocket[] {
  const endOf = (text: string): SocketEnd => {
    const [address = "", port = ""] = text.split(":");
    return { address: addressInProc(address), port: Number.parseInt(port, 16) };
  };
  const lines = table.matchAll(/^ *\d+: ((?:[\dA-F]{8})+:\w{4}) ((?:[\dA-F]{8})+:\w{4}) (\w\w) /gm);
  return [...lines].map(([, local = "", remote = "", state = ""]) => ({
    local: endOf(local),
    remote: endOf(remote),
    state,
  }));
}

/** A container, with its sockets before and after the pages were requested. */
export interface Observed {
  readonly container: InspectedContainer;
  readonly before: readonly TcpSocket[];
  readonly after: readonly TcpSocket[];
}

/**
 * Returns a port of `server` to which `client` is connected, or has connected between the two
 * readings. A closed connection stays for a minute in the table of the end that has closed first.
 * So both tables count, but no connection that was closed before the first reading.
 */
export function portInUse(client: Observed, server: Observed): number | undefined {
  const shared = sharedEndpoints(client.container, server.container);
  const clientAddresses = shared.flatMap(([own]) => addressesOf(own));
  const serverAddresses = shared.flatMap(([, own]) => addressesOf(own));
  const ports = server.after
    .filter(({ state }) => state === LISTENING)
    .map(({ local }) => local.port);
  const isCall = (from: SocketEnd, to: SocketEnd): boolean =>
    clientAddresses.includes(from.address) &&
    serverAddresses.includes(to.address) &&
    ports.includes(to.port);

  // Only the client's table shows an open connection for sure. The server may still list the
  // connection of a deleted container, whose address the client has got.
  const open = client.after.filter(({ state }) => state === ESTABLISHED);
  const sent = [...open, ...newSockets(client)].find(({ local, remote }) => isCall(local, remote));
  const received = newSockets(server).find(({ local, remote }) => isCall(remote, local));
  return sent?.remote.port ?? received?.local.port;
}

function newSockets({ before, after }: Observed): TcpSocket[] {
  const keyOf = ({ local, remote }: TcpSocket) => JSON.stringify([local, remote]);
  const known = new Set(before.map(keyOf));
  return after.filter((socket) => !known.has(keyOf(socket)));
}

const addressesOf = ({ IPAddress, GlobalIPv6Address }: InspectedEndpoint): string[] =>
  GlobalIPv6Address ? [IPAddress, bracketedIpv6(GlobalIPv6Address)] : [IPAddress];

const endpointsOf = ({ NetworkSettings }: InspectedContainer): InspectedEndpoint[] =>
  Object.values(NetworkSettings.Networks ?? {}).filter(({ IPAddress }) => IPAddress !== "");

/** False in the network of the host or of another container. */
export const hasOwnAddress = (container: InspectedContainer): boolean =>
  endpointsOf(container).length > 0;

/** Compares the ids of networks, because the bridges of two hosts may have the same subnet. */
export const sharedEndpoints = (
  one: InspectedContainer,
  other: InspectedContainer,
): (readonly [InspectedEndpoint, InspectedEndpoint])[] =>
  endpointsOf(one).flatMap((own) =>
    endpointsOf(other)
      .filter(({ NetworkID }) => NetworkID === own.NetworkID)
      .map((theirs) => [own, theirs] as const),
  );

/** True if a connection to `server` may be meant for a name that `other` has too. */
export const sharesAlias = (server: InspectedContainer, other: InspectedContainer): boolean =>
  sharedEndpoints(server, other).some(([own, theirs]) =>
    own.Aliases?.some((alias) => theirs.Aliases?.includes(alias)),
  );

/** A proxy such as Traefik finds its back ends through the engine, and forgets a deleted container. */
export const followsEngine = ({ Mounts }: InspectedContainer): boolean =>
  Mounts.some(({ Source }) => Source.endsWith("/docker.sock"));
