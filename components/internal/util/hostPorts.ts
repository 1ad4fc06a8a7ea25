import type { InspectedContainer } from "./inspected.ts";

// Who holds a port of a host: a container that publishes the port, or a process that listens there.

export interface HostPort {
  /** Empty for all IPv4 and IPv6 addresses, as the engine reports them. */
  readonly address: string;
  readonly port: number;
  readonly protocol: string;
}

export const isStopped = ({ State }: InspectedContainer): boolean =>
  ["created", "exited", "dead"].includes(State.Status);

/** Returns the host ports that a container holds now. */
export function portsHeldBy(container: InspectedContainer): HostPort[] {
  const { NetworkMode, PortBindings } = container.HostConfig;
  if (isStopped(container) || NetworkMode === "host") return [];
  return Object.entries(PortBindings ?? {}).flatMap(([containerPort, bindings]) => {
    const [, protocol = "tcp"] = containerPort.split("/");
    return (bindings ?? []).map(({ HostIp, HostPort }) => ({
      address: HostIp,
      port: Number(HostPort),
      protocol,
    }));
  });
}

/** True if two listeners on the same port exclude each other. Undefined is an unknown address. */
export const addressesCollide = (one: string | undefined, other: string | undefined): boolean =>
  one === other || listensAlsoOn(one, other) || listensAlsoOn(other, one);

const listensAlsoOn = (wildcard: string | undefined, address = ""): boolean =>
  wildcard === "" || wildcard === (address.includes(":") ? "::" : "0.0.0.0");

export const isSamePort = (one: HostPort, other: HostPort): boolean =>
  one.port === other.port && one.protocol === other.protocol;

export const portsCollide = (one: HostPort, other: HostPort): boolean =>
  isSamePort(one, other) && addressesCollide(one.address, other.address);

export interface Socket {
  /**
   * The socket's local address as `ss` prints it. `*` means all IPv4 and IPv6 addresses, and `[::]`
   * means all IPv6 addresses only.
   */
  readonly address: string;
  readonly port: number;
  /** The process that owns the socket, described for users, such as `nginx (process 42)`. */
  readonly owner: string;
}

/** Returns the command whose output {@link parseSockets} reads. */
export const socketsCommand = (protocol: string): string[] => [
  "ss",
  "--listening",
  `--${protocol}`,
  "--numeric",
  "--no-header",
  "--processes",
];

export function parseSockets(printed: string): Socket[] {
  return [...printed.matchAll(/^\S+ +\d+ +\d+ +(\S+?)(?:%\S+)?:(\d+) .*$/gm)].map(
    ([line, address = "", port]) => {
      const [, program, pid] = /\(\("([^"]+)",pid=(\d+)/.exec(line) ?? [];
      const owner = program ? `${program} (process ${pid})` : "a process that only root can see";
      return { address: address.replace(/^\[::ffff:(.*)\]$/, "$1"), port: Number(port), owner };
    },
  );
}

export const portOfSocket = ({ address, port }: Socket, protocol: string): HostPort => ({
  address: address === "*" ? "" : address.replace(/^\[|\]$/g, ""),
  port,
  protocol,
});
