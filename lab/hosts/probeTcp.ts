import { connect } from "node:net";

/**
 * The result of a TCP connection attempt: connected (`open`), failed with an error (`refused`), or
 * timed out (`silent`).
 */
export type TcpAnswer = "open" | "refused" | "silent";

/**
 * Tests whether a TCP port is reachable from this machine, by opening a connection and closing the
 * connection immediately.
 */
export const probeTcp = (host: string, port: number, patienceSec: number): Promise<TcpAnswer> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: patienceSec * 1_000 });
    const answer = (state: TcpAnswer) => {
      socket.destroy();
      resolve(state);
    };
    socket.once("connect", () => answer("open"));
    socket.once("error", () => answer("refused"));
    socket.once("timeout", () => answer("silent"));
  });
