import { createWriteStream } from "node:fs";
import querystring from "node:querystring";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";

// Child process of network.ts: `request.ts [FILE]` gets the URL on its standard input, prints the
// response's status, and saves its body.
const [file] = process.argv.slice(2);

try {
  const { status, body } = await get(new URL(await text(process.stdin)));
  if (file !== undefined && status === 200 && body) await pipeline(body, createWriteStream(file));
  console.log(status);
  // An unread body would keep the process alive.
  process.exit(0);
} catch (error) {
  const { message, cause } = error as Error;
  console.error(cause instanceof Error ? cause.message : message);
  process.exit(1);
}

/** `fetch` refuses a URL with a login, which a mirror may need. */
function get(url: URL): Promise<Response> {
  // Unlike decodeURIComponent, this accepts a lone %.
  const login =
    (url.username || url.password) && querystring.unescape(`${url.username}:${url.password}`);
  [url.username, url.password] = ["", ""];
  return fetch(url, {
    headers: login ? { authorization: `Basic ${Buffer.from(login).toString("base64")}` } : {},
  });
}
