import { createWriteStream } from "node:fs";
import { pipeline } from "node:stream/promises";

// Child process of network.ts. `request.ts URL` prints the response's status; `request.ts URL FILE` saves its body.
const [address = "", file] = process.argv.slice(2);

try {
  const response = await get(new URL(address));
  if (file === undefined) console.log(response.status);
  else if (response.ok && response.body) await pipeline(response.body, createWriteStream(file));
  else throw new Error(`HTTP status ${response.status}`);
  // An unread body would keep the process alive.
  process.exit(0);
} catch (error) {
  const { message, cause } = error as Error;
  console.error(cause instanceof Error ? cause.message : message);
  process.exit(1);
}

/** `fetch` refuses a URL with a login, which a mirror may need. */
function get(url: URL): Promise<Response> {
  const login = url.username && `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`;
  [url.username, url.password] = ["", ""];
  return fetch(url, { headers: login ? { authorization: `Basic ${Buffer.from(login).toString("base64")}` } : {} });
}
