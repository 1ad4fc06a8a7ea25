import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";

export interface OccupiedPort {
  readonly port: number;
  readonly release: () => void;
}

/**
 * Occupies a port of 127.0.0.1 with an outgoing connection. Nothing listens there, so the check of
 * addresses passes, and an update fails only when the engine publishes the port.
 */
export async function occupyPort(): Promise<OccupiedPort> {
  // The server's side of the connection reports the reset in `release` as an error.
  const server = createServer((socket) => socket.on("error", () => undefined)).listen(
    0,
    "127.0.0.1",
  );
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await once(client, "connect");
  const release = (): void => {
    // After an orderly close the port would stay in TIME_WAIT.
    if (!client.destroyed) client.resetAndDestroy();
    server.close();
  };
  return { port: client.localPort ?? assert.fail("no local port"), release };
}
