import { fileURLToPath } from "node:url";
import { errorTail, type RunOptions, run } from "../components/internal/util/run.ts";
import { runOrUndefined } from "./run.ts";
import { SetupError } from "./step.ts";

// Downloads run in a child process, request.ts, so that they go through the user's proxy. Node.js
// reads the proxy variables only at startup, and this process was started with proxy support off.
const REQUEST = fileURLToPath(new URL("request.ts", import.meta.url));
const PROXY_VARIABLES = ["https_proxy", "HTTPS_PROXY", "http_proxy", "HTTP_PROXY"];
const PROBE_TIMEOUT_MS = 8_000;

export const ENCODING_HINT = "in a password, write / ? # % as %2F %3F %23 %25";

/**
 * Hides the user name and password of a URL, for use in a message. The URL is deliberately not
 * parsed, because a parser could mistake an unencoded password for a port and a path.
 */
export const maskUrlCredentials = (url: string): string =>
  url.replace(/^(https?:\/\/)?.*@/is, "$1***@");

/**
 * Returns the HTTP status of a URL, or undefined if the server does not respond within 8 seconds.
 */
export async function statusOf(url: string): Promise<number | undefined> {
  const status = await runOrUndefined(process.execPath, [REQUEST], {
    ...requestFor(url),
    timeoutMs: PROBE_TIMEOUT_MS,
  });
  return status === undefined ? undefined : Number(status);
}

/** Downloads a URL to a file. Throws unless the HTTP status is 200. */
export async function downloadToFile(url: string, file: string): Promise<void> {
  const failure = (why: string) =>
    new SetupError(`could not download ${maskUrlCredentials(url)}: ${why}`);
  const status = await run(process.execPath, [REQUEST, file], requestFor(url)).then(
    Number,
    (error) => {
      throw failure(errorTail(error, 1));
    },
  );
  if (status !== 200) throw failure(`HTTP status ${status}`);
}

/**
 * Returns the options for running request.ts. The URL is passed on stdin, because every user of the
 * machine could read a password in a command-line argument.
 */
function requestFor(url: string): RunOptions {
  const proxies = Object.fromEntries(PROXY_VARIABLES.map((name) => [name, proxyUrl(name)]));
  return { input: url, env: { ...proxies, NODE_USE_ENV_PROXY: "1", NODE_NO_WARNINGS: "1" } };
}

/**
 * Returns the proxy URL in an environment variable, with http:// added if the scheme is missing.
 * Throws if the URL is malformed. Node.js crashes on both kinds of bad URL, and the crash would
 * look like an unreachable download site.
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
      `environment variable ${variable}: expected a URL, got ${maskUrlCredentials(value)}; ${ENCODING_HINT}`,
    );
  }
}
