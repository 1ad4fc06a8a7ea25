import { once } from "node:events";
import { appendFileSync, createReadStream, existsSync, statSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { join } from "node:path";
import { registry } from "./registry.ts";

/**
 * The ports of the test registry and the test proxy, on the loopback interface of a network
 * namespace that the test has created.
 */
export const PORTS = { registry: 5001, proxy: 3128 };
/**
 * The hostname of the test download site. DNS cannot resolve the name, so the site is reachable
 * only through the test proxy.
 */
export const SITE = "downloads.invalid";

/**
 * Serves the images in FOLDER/blobs and the files in FOLDER/site until standard input closes. Each
 * requested path is logged to FOLDER/requests.
 */
async function serve(folder: string): Promise<void> {
  const logged = (listener: RequestListener) =>
    createServer((request, response) => {
      appendFileSync(join(folder, "requests"), `${request.url}\n`);
      listener(request, response);
    });
  const site = logged(({ url = "" }, response) => {
    const file = join(folder, "site", url);
    if (existsSync(file))
      createReadStream(file).pipe(response.setHeader("Content-Length", statSync(file).size));
    else response.writeHead(404).end();
  });
  const proxy = createServer((request, response) => {
    const { hostname, pathname } = new URL(request.url ?? "");
    if (hostname === SITE)
      site.emit("request", Object.assign(request, { url: pathname }), response);
    else response.writeHead(403).end();
  }).on("connect", ({ url }, socket) => {
    socket.on("error", () => {});
    if (url !== `${SITE}:80`) return void socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    site.emit("connection", socket);
  });
  const servers = [
    logged(registry(join(folder, "blobs"))).listen(PORTS.registry, "127.0.0.1"),
    proxy.listen(PORTS.proxy, "127.0.0.1"),
  ];
  await Promise.all(servers.map((server) => once(server, "listening")));
  console.log("listening");
  await once(process.stdin.resume(), "end");
  process.exit(0);
}

if (import.meta.main) await serve(process.argv[2] ?? "");
