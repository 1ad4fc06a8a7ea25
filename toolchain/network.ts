import { fileURLToPath } from "node:url";
import { attempt, errorTail, run } from "./run.ts";
import { SetupError } from "./step.ts";

// Requests go through the user's proxy, in a new process: Node.js reads the proxy variables only at start, and this one ignores them.
const REQUEST = fileURLToPath(new URL("request.ts", import.meta.url));
const THROUGH_PROXY = { NODE_USE_ENV_PROXY: "1", NODE_NO_WARNINGS: "1" };
const PROBE_TIMEOUT_MS = 8_000;

/** The HTTP status of a URL; undefined if it does not answer within seconds. */
export async function statusOf(url: string): Promise<number | undefined> {
  const status = await attempt(process.execPath, [REQUEST, url], { env: THROUGH_PROXY, timeoutMs: PROBE_TIMEOUT_MS });
  return status === undefined ? undefined : Number(status);
}

/** Downloads a URL into a file. */
export async function save(url: string, file: string): Promise<void> {
  await run(process.execPath, [REQUEST, url, file], { env: THROUGH_PROXY }).catch((error) => {
    throw new SetupError(`could not download ${url}: ${errorTail(error, 1)}`);
  });
}
