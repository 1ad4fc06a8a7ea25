import type * as pulumi from "@pulumi/pulumi";
import { quote } from "../lib/util/quote.ts";
import type { Healthcheck } from "./parts.ts";

/** File that exists once a probe has passed. Each start of a container has a new /dev/shm. */
const PASSED = "/dev/shm/passed";
/** Time between two passing probes, in seconds. */
const CALM_SEC = 28;

/**
 * A container's health check: `command` runs with `sh -c` inside the container and passes if it
 * exits 0 within `limitSec`. It runs every second until it passes, then twice a minute until it
 * fails. Starting a probe is expensive for the engine (it starts runc five times), and engines
 * before 25.0 have no separate start interval. So after a passed probe, the next probe itself
 * waits.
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

/** The command in the tests of a {@link healthProbe}; undefined for any other health check. */
export const probedCommand = ([, line = ""]: readonly string[]): string | undefined =>
  new RegExp(`; timeout \\d+ sh -c '(.*)' && : >${PASSED}$`, "s")
    .exec(line)?.[1]
    ?.replaceAll("'\\''", "'");

const UNITS: Readonly<Record<string, number>> = { ms: 0.001, s: 1, m: 60, h: 3600 };
const PART = /(\d+(?:\.\d+)?)(ms|s|m|h)/g;

/** The seconds of a duration such as `1m30s`. */
export const secondsOf = (duration: string): number =>
  [...duration.matchAll(PART)].reduce(
    (sum, [, number, unit = ""]) => sum + Number(number) * (UNITS[unit] ?? 0),
    0,
  );

/**
 * The time until the last of a health check's retries has begun, in seconds. The defaults are the
 * engine's.
 */
export const retryTimeSec = ({
  startPeriod = "0s",
  interval = "30s",
  retries = 3,
}: pulumi.Unwrap<Healthcheck>): number =>
  Math.ceil(secondsOf(startPeriod) + retries * secondsOf(interval));

/** An error message if the engine cannot run a health check; undefined otherwise. */
export function healthcheckProblem(
  check: string | pulumi.Unwrap<Healthcheck> | undefined,
): string | undefined {
  if (typeof check !== "object") return undefined;
  const { tests, interval, timeout, startPeriod, retries = 1 } = check;
  // The engine ignores any other kind, and the container never gets ready.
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
