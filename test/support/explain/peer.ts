import { createSocket } from "node:dgram";
import { createServer as createHttpServer, get } from "node:http";
import { connect, createServer } from "node:net";

// Test servers and a test client for fixture.sh. The arguments `KIND PORT` start a server, and
// `connect ADDRESS:PORT[/udp] [SOURCE]` runs the client. `steady ADDRESS:PORT` keeps sending
// datagrams from one socket, and prints a line for each reply. `page ADDRESS:PORT [SOURCE]` prints
// the body of an HTTP response, if there is one.

const [kind, where = "", localAddress] = process.argv.slice(2);

if (kind === "download")
  createHttpServer((_, response) => response.end(Buffer.alloc(100_000))).listen(Number(where));
if (kind === "ipv6-only")
  createServer((socket) => socket.destroy()).listen({
    port: Number(where),
    host: "::",
    ipv6Only: true,
  });
if (kind === "udp") {
  const echo = createSocket("udp4", (bytes, { port, address }) => echo.send(bytes, port, address));
  echo.bind(Number(where));
}
if (kind === "steady") {
  const [host, port] = where.split(":");
  const socket = createSocket("udp4", () => console.log("reply"));
  setInterval(() => socket.send("hello", Number(port), host), 20);
}
if (kind === "page") {
  const options = { localAddress, agent: false, signal: AbortSignal.timeout(3_000) };
  const request = get(`http://${where}/`, options, (response) => response.pipe(process.stdout));
  request.on("error", console.error);
}
if (kind === "connect") {
  const [host, port, protocol] = where.split(/[:/]/);
  const succeed = () => process.exit(0);
  setTimeout(() => process.exit(1), 2_000);
  if (protocol === "udp") createSocket("udp4", succeed).send("hello", Number(port), host);
  else connect({ host, port: Number(port), localAddress }, succeed);
}
