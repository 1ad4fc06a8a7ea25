import { isIPv6 } from "node:net";
import {
  addressInProc,
  bracketedIpv6,
  parseSockets,
  readScript,
  type Socket,
  socketsCommand,
} from "../../components/internal/index.ts";
import type { Container } from "./containers.ts";
import { ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

/**
 * Lists the listening sockets of the host, or of the network namespace that the command prefix
 * `enter` enters.
 */
export async function socketsIn(
  session: HostSession,
  enter: readonly string[] = [],
  protocol = "tcp",
): Promise<Socket[]> {
  const printed = await session.readOrUndefined([...enter, ...socketsCommand(protocol)]);
  if (printed === undefined)
    throw new ProbeError("the listening sockets could not be listed: ss failed");
  return parseSockets(printed);
}

/** The state code that marks a listening socket in /proc/net/tcp and /proc/net/udp. */
const WAITING: Readonly<Record<string, string>> = { tcp: "0A", udp: "07" };

const WAITING_SOCKETS = readScript(new URL("sockets.sh", import.meta.url));

/**
 * Reads the listening sockets of running containers from /proc, which does not need root. Leaves
 * out containers whose processes are not visible, as when the engine runs on another machine. /proc
 * does not show whether a socket on `[::]` is IPv6-only, so such a socket is reported as `*`.
 */
export async function socketsOfContainers(
  session: HostSession,
  containers: readonly Container[],
  protocol: string,
): Promise<ReadonlyMap<Container, Socket[]>> {
  if (containers.length === 0) return new Map();
  const pids = containers.map(({ pid }) => String(pid));
  const text = await session.readOrUndefined([
    "sh",
    "-c",
    WAITING_SOCKETS,
    "sh",
    protocol,
    WAITING[protocol] ?? "",
    ...pids,
  ]);
  if (text === undefined)
    throw new ProbeError("the sockets of containers could not be read from /proc");
  const groups = new Set(
    [...text.matchAll(/^\/proc\/(\d+)\/cgroup:.*([\da-f]{64})/gm)].map(
      ([, pid, id]) => `${pid} ${id}`,
    ),
  );
  const all = [...text.matchAll(/^\/proc\/(\d+)\/net\/\w+: *\d+: (\w+):(\w+) /gm)];
  const socketsOf = ({ pid }: Container): Socket[] =>
    all
      .filter(([, socketPid]) => Number(socketPid) === pid)
      .map(([, , address = "", port = ""]) => ({
        address: addressInProc(address),
        port: Number.parseInt(port, 16),
        owner: "a process",
      }));
  return new Map(
    containers
      .filter(({ pid, id }) => groups.has(`${pid} ${id}`))
      .map((each) => [each, socketsOf(each)]),
  );
}

export const listensOnAddress = (socket: Socket, address: string): boolean => {
  const matchingAddresses = isIPv6(address)
    ? ["*", "[::]", bracketedIpv6(address)]
    : ["*", "0.0.0.0", address];
  return matchingAddresses.includes(socket.address);
};

/** Returns a description of each process that listens on a TCP port. */
export async function listeners(
  session: HostSession,
  port: number,
  enter: readonly string[] = [],
): Promise<string[]> {
  const sockets = await socketsIn(session, enter);
  const owners = sockets.filter((each) => each.port === port).map(({ owner }) => owner);
  return [...new Set(owners)];
}
