import { fileURLToPath } from "node:url";
import { errorTail, type RunOptions, run } from "../components/lib/util/run.ts";
import { runOrUndefined } from "./run.ts";
import { SetupError } from "./step.ts";

// Requests go through the user's proxy, in a new process: Node.js reads the proxy variables only at
// start, and this one ignores them.
const REQUEST = fileURLToPath(new URL("request.ts", import.meta.url));
const PROXY_VARIABLES = ["https_proxy", "HTTPS_PROXY", "http_proxy", "HTTP_PROXY"];
const PROBE_TIMEOUT_MS = 8_000;

export const ENCODING_HINT = "in a password, write / ? # % as %2F %3F %23 %25";

/**
 * A URL for a message. It is not parsed: a password that is not encoded may pass for a port and a
 * path.
 */
export const masked = (url: string): string => url.replace(/^(https?:\/\/)?.*@/is, "$1***@");

/** The HTTP status of a URL; undefined if it does not answer within seconds. */
export async function statusOf(url: string): Promise<number | undefined> {
  const status = await runOrUndefined(process.execPath, [REQUEST], {
    ...requestFor(url),
    timeoutMs: PROBE_TIMEOUT_MS,
  });
  return status === undefined ? undefined : Number(status);
}

/**
 * Downloads a URL into a file, and returns the HTTP status: 200, or one of `tolerated`, which leave
 * no file.
 */
export async function save(
  url: string,
  file: string,
  tolerated: readonly number[] = [],
): Promise<number> {
  const failure = (why: string) => new SetupError(`could not download ${masked(url)}: ${why}`);
  const status = await run(process.execPath, [REQUEST, file], requestFor(url)).then(
    Number,
    (error) => {
      throw failure(errorTail(error, 1));
    },
  );
  if (status !== 200 && !tolerated.includes(status)) throw failure(`HTTP status ${status}`);
  return status;
}

/** The URL is not an argument, where every user of the machine could read its password. */
function requestFor(url: string): RunOptions {
  const proxies = Object.fromEntries(PROXY_VARIABLES.map((name) => [name, proxyUrl(name)]));
  return { input: url, env: { ...proxies, NODE_USE_ENV_PROXY: "1", NODE_NO_WARNINGS: "1" } };
}

/**
 * Node.js crashes on a proxy that is malformed or lacks a scheme, which would look like a site that
 * does not answer.
 */
function proxyUrl(variable: string): string | undefined {
  const value = process.env[variable];
  if (!value) return value;
  const url = /^\w+:\/\//.test(value) ? value : `http://${value}`;
  try {
    decodeURIComponent(new URL(url).href);
    return url;
  } catch {
    throw new SetupError(
      `environment variable ${variable}: expected a URL, got ${masked(value)}; ${ENCODING_HINT}`,
    );
  }
}
