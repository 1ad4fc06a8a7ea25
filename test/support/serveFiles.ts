import { createReadStream } from "node:fs";
import { createServer } from "node:http";

/** Starts an HTTP server at `address` that serves each of the given files under its file name. */
export async function serveFiles(files: readonly string[], address: string) {
  const server = createServer(({ url = "" }, response) => {
    const found = files.find((file) => file.endsWith(url));
    if (found) createReadStream(found).pipe(response);
    else response.writeHead(404).end();
  });
  await new Promise<void>((resolve) => server.listen(0, address, resolve));
  const { port } = server.address() as { port: number };
  return { url: `http://${address}:${port}`, close: () => server.close() };
}
