import { isIPv6, SocketAddress } from "node:net";
import { readScript } from "../../components/host-script/scriptText.ts";
import type { Container } from "./containers.ts";
import { ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

/** A socket that listens. */
export interface Socket {
  /** As ss prints it: `*` is every address of both families, `[::]` every one of IPv6 alone. */
  readonly address: string;
  readonly port: number;
  /** `program (process N)` */
  readonly owner: string;
}

/** Returns the sockets of a network namespace, by default the host's. */
export async function socketsIn(
  session: HostSession,
  enter: readonly string[] = [],
  protocol = "tcp",
): Promise<Socket[]> {
  const printed = await session.readOrUndefined([
    ...enter,
    "ss",
    "--listening",
    `--${protocol}`,
    "--numeric",
    "--no-header",
    "--processes",
  ]);
  if (printed === undefined)
    throw new ProbeError("the listening sockets could not be listed: ss failed");
  return [...printed.matchAll(/^\S+ +\d+ +\d+ +(\S+?)(?:%\S+)?:(\d+) .*$/gm)].map(
    ([line, address = "", port]) => {
      const [, program, pid] = /\(\("([^"]+)",pid=(\d+)/.exec(line) ?? [];
      const owner = program ? `${program} (process ${pid})` : "a process that only root can see";
      return { address: address.replace(/^\[::ffff:(.*)\]$/, "$1"), port: Number(port), owner };
    },
  );
}

/** The state of a socket that waits for clients, in /proc/net. */
const WAITING: Readonly<Record<string, string>> = { tcp: "0A", udp: "07" };

const WAITING_SOCKETS = readScript(new URL("sockets.sh", import.meta.url));

/**
 * The sockets of running containers, from /proc, which needs no root. Leaves out those that cannot
 * be seen, as on another machine's engine. /proc does not show whether `[::]` excludes IPv4, so it
 * counts as `*`.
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
    all.flatMap(([, own, address = "", port = ""]) =>
      Number(own) === pid
        ? { address: addressInProc(address), port: Number.parseInt(port, 16), owner: "a process" }
        : [],
    );
  return new Map(
    containers
      .filter(({ pid, id }) => groups.has(`${pid} ${id}`))
      .map((each) => [each, socketsOf(each)]),
  );
}

/** /proc prints each four bytes as a little-endian number. */
function addressInProc(hex: string): string {
  const bytes = Buffer.from(hex, "hex").swap32();
  if (bytes.length === 4 || /^0{16}FFFF0000/.test(hex)) return bytes.subarray(-4).join(".");
  return /^0+$/.test(hex) ? "*" : bracketed(bytes.toString("hex").replace(/.{4}(?!$)/g, "$&:"));
}

/** An IPv6 address in its shortest form, in brackets. */
export const bracketed = (address: string): string =>
  `[${new SocketAddress({ address, family: "ipv6" }).address}]`;

export const accepts = (socket: Socket, address: string): boolean =>
  (isIPv6(address) ? ["*", "[::]", bracketed(address)] : ["*", "0.0.0.0", address]).includes(
    socket.address,
  );

/** Returns the owners of the sockets on a port. */
export async function listeners(
  session: HostSession,
  port: number,
  enter: readonly string[] = [],
): Promise<string[]> {
  const sockets = await socketsIn(session, enter);
  return [...new Set(sockets.flatMap((each) => (each.port === port ? each.owner : [])))];
}
