import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";

export interface OccupiedPort {
  readonly port: number;
  readonly release: () => void;
}

/**
 * Occupies a port of 127.0.0.1 as the source port of an outgoing connection. Nothing listens on the
 * port, so the check for address conflicts passes, and an update fails only when the engine tries
 * to publish the port.
 */
export async function occupyPort(): Promise<OccupiedPort> {
  // `release` resets the connection, which the server's socket reports as an error. Ignore that
  // error.
  const server = createServer((socket) => socket.on("error", () => undefined)).listen(
    0,
    "127.0.0.1",
  );
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await once(client, "connect");
  const release = (): void => {
    // Reset the connection, because a normal close would leave the port in TIME_WAIT.
    if (!client.destroyed) client.resetAndDestroy();
    server.close();
  };
  return { port: client.localPort ?? assert.fail("no local port"), release };
}
