import { ifSeen, ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

/** A TCP socket that listens. */
export interface Socket {
  /** As ss prints it: `*` is every address of both families, `[::]` every one of IPv6 alone. */
  readonly address: string;
  readonly port: number;
  /** `program (process N)` */
  readonly owner: string;
}

/** Returns the sockets of a network namespace, by default the host's. */
export async function socketsIn(session: HostSession, enter: readonly string[] = []): Promise<Socket[]> {
  const printed = await session.read([
    ...enter,
    "ss",
    "--listening",
    "--tcp",
    "--numeric",
    "--no-header",
    "--processes",
  ]);
  if (printed === undefined) throw new ProbeError("the listening sockets could not be listed: ss failed");
  return [...printed.matchAll(/^\S+ +\d+ +\d+ +(\S+?)(?:%\S+)?:(\d+) .*$/gm)].map(([line, address = "", port]) => {
    const [, program, pid] = /\(\("([^"]+)",pid=(\d+)/.exec(line) ?? [];
    const owner = program ? `${program} (process ${pid})` : "a process that only root can see";
    return { address: address.replace(/^\[::ffff:(.*)\]$/, "$1"), port: Number(port), owner };
  });
}

export const accepts = (socket: Socket, address: string): boolean => ["*", "0.0.0.0", address].includes(socket.address);

/** Returns the owners of the sockets on a port. */
export async function listeners(session: HostSession, port: number, enter: readonly string[] = []): Promise<string[]> {
  const sockets = (await ifSeen(socketsIn(session, enter))) ?? [];
  return [...new Set(sockets.flatMap((each) => (each.port === port ? each.owner : [])))];
}
