import { randomInt } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout } from "node:timers/promises";

/** A loopback address that forwards SSH to a host. Not every kernel can delay packets (netem). */
export interface Relay {
  readonly address: string;
  /** May be changed at any time. */
  roundTripMs: number;
  /** The number of connections so far. */
  logins: number;
  cutConnections(): void;
  close(): void;
}

export async function startRelay(target: string): Promise<Relay> {
  const address = `127.${randomInt(1, 255)}.${randomInt(255)}.${randomInt(1, 255)}`;
  const sockets = new Set<Socket>();
  const options = { allowHalfOpen: true, noDelay: true };
  const server = createServer(options);
  const relay: Relay = {
    address,
    roundTripMs: 0,
    logins: 0,
    cutConnections() {
      for (const socket of sockets) socket.destroy();
    },
    close() {
      server.close();
      relay.cutConnections();
    },
  };

  function forward(from: Socket, to: Socket): void {
    let delivered: Promise<unknown> = Promise.resolve();
    const later = (deliver: () => void): void => {
      const due = relay.roundTripMs > 0 && setTimeout(relay.roundTripMs / 2);
      delivered = Promise.all([delivered, due]).then(deliver);
    };
    from.on("data", (part) => later(() => to.write(part)));
    from.on("end", () => later(() => to.end()));
    from.on("close", (hadError) => hadError && later(() => to.destroy()));
  }
  function track(socket: Socket): Socket {
    sockets.add(socket);
    // The event `close` passes an error on to the other side.
    return socket.on("error", () => undefined).on("close", () => sockets.delete(socket));
  }

  server.on("connection", async (client) => {
    relay.logins += 1;
    track(client);
    // The handshake of TCP takes a round trip, too.
    await setTimeout(relay.roundTripMs);
    if (client.destroyed) return;
    const host = track(connect({ ...options, host: target, port: 22 }));
    forward(client, host);
    forward(host, client);
  });
  await once(server.listen(22, address), "listening");
  return relay;
}
