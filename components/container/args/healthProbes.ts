import type * as pulumi from "@pulumi/pulumi";
import { quote } from "../../internal/util/quote.ts";
import type { Healthcheck } from "./parts.ts";

/** Switches the health check of an image off. */
export const NO_HEALTHCHECK = { tests: ["NONE"] };

/**
 * A marker file that exists after a health probe has passed. The marker does not survive a restart,
 * because each start of a container gets a new /dev/shm.
 */
const PASSED = "/dev/shm/passed";
/**
 * Seconds that a health probe sleeps before running its command if the previous probe passed, so
 * that a healthy container is probed less often.
 */
const CALM_SEC = 28;

/**
 * Returns a Docker health check that runs `command` with `sh -c` inside the container, and passes
 * if the command exits 0 within `limitSec`. The command runs every second until it passes, then
 * twice a minute until it fails. Starting a probe is expensive (the engine starts runc five times),
 * and engines before 25.0 have no separate interval for the start period. So the interval stays at
 * one second, and a probe sleeps first if the previous probe passed.
 */
export const healthProbe = (command: string, limitSec: number) => ({
  tests: [
    "CMD-SHELL",
    `[ ! -e ${PASSED} ] || sleep ${CALM_SEC}; rm -f ${PASSED}; timeout ${limitSec} sh -c ${quote(command)} && : >${PASSED}`,
  ],
  interval: "1s",
  timeout: `${CALM_SEC + 2 * limitSec}s`,
  retries: 10,
});

/**
 * Extracts the user's command from the `tests` of a Docker health check that {@link healthProbe}
 * wrapped in shell code. Returns undefined for any other health check.
 */
export function probedCommand([, line = ""]: readonly string[]): string | undefined {
  const pattern = new RegExp(`; timeout \\d+ sh -c '(.*)' && : >${PASSED}$`, "s");
  const quotedCommand = pattern.exec(line)?.[1];
  return quotedCommand?.replaceAll("'\\''", "'");
}

const UNITS: Readonly<Record<string, number>> = { ms: 0.001, s: 1, m: 60, h: 3600 };
const PART = /(\d+(?:\.\d+)?)(ms|s|m|h)/g;

/** Converts a duration such as `1m30s` to seconds. */
export const secondsOf = (duration: string): number =>
  [...duration.matchAll(PART)].reduce(
    (sum, [, number, unit = ""]) => sum + Number(number) * (UNITS[unit] ?? 0),
    0,
  );

/**
 * Returns the seconds from a container's start until the last retry of its health check begins.
 * Missing settings get the engine's defaults.
 */
export const retryTimeSec = ({
  startPeriod = "0s",
  interval = "30s",
  retries = 3,
}: pulumi.Unwrap<Healthcheck>): number =>
  Math.ceil(secondsOf(startPeriod) + retries * secondsOf(interval));

/** Returns an error message if the engine cannot run the health check, otherwise undefined. */
export function healthcheckProblem(
  check: string | pulumi.Unwrap<Healthcheck> | undefined,
): string | undefined {
  if (typeof check !== "object") return undefined;
  const { tests, interval, timeout, startPeriod, retries = 1 } = check;
  // Docker silently ignores a health check whose test starts with neither CMD nor CMD-SHELL, so the
  // container would never become ready.
  if (!Array.isArray(tests) || !["CMD", "CMD-SHELL"].includes(tests[0] ?? "") || tests.length < 2) {
    return "healthcheck.tests: expected CMD or CMD-SHELL, and a command";
  }
  if (!Number.isInteger(retries) || retries < 1)
    return `healthcheck.retries: expected 1 or more, got ${retries}`;
  const wrong = [interval, timeout, startPeriod].find(
    (each) => each !== undefined && (each === "" || String(each).replace(PART, "") !== ""),
  );
  return wrong === undefined
    ? undefined
    : `healthcheck: expected a duration such as 10s or 1m30s, got ${JSON.stringify(wrong)}`;
}
