import { createWriteStream } from "node:fs";
import querystring from "node:querystring";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";

// network.ts runs this file as a child process: `request.ts [FILE]`. The process reads a URL from
// stdin, prints the HTTP status of the response, and saves the body to FILE if the status is 200.
const [file] = process.argv.slice(2);

try {
  const { status, body } = await get(new URL(await text(process.stdin)));
  if (file !== undefined && status === 200 && body) await pipeline(body, createWriteStream(file));
  console.log(status);
  // Exit explicitly, because an unread response body would keep the process alive.
  process.exit(0);
} catch (error) {
  const { message, cause } = error as Error;
  console.error(cause instanceof Error ? cause.message : message);
  process.exit(1);
}

/**
 * Fetches a URL. A mirror's URL may contain credentials, which `fetch` rejects, so the credentials
 * are moved into a Basic authorization header.
 */
function get(url: URL): Promise<Response> {
  // Decode with querystring.unescape, because decodeURIComponent throws on a lone % in a password.
  const login =
    (url.username || url.password) && querystring.unescape(`${url.username}:${url.password}`);
  url.username = "";
  url.password = "";
  return fetch(url, {
    headers: login ? { authorization: `Basic ${Buffer.from(login).toString("base64")}` } : {},
  });
}
