import { quote } from "./quote.ts";

/** File that exists once a probe has passed. Each start of a container has a new /dev/shm. */
const PASSED = "/dev/shm/passed";
/** Time between two passing probes, in seconds. */
const CALM_SEC = 28;
/** Timeout of a probe, in seconds. */
const LIMIT_SEC = 5;

/**
 * A container's health check: `command` runs with `sh -c` inside the container and passes if it exits 0. It runs every
 * second until it passes, then twice a minute until it fails. Starting a probe is expensive for the engine (it starts
 * runc five times), and engines before 25.0 have no separate start interval. So after a passed probe, the next probe
 * itself waits.
 */
export const healthProbe = (command: string) => ({
  tests: [
    "CMD-SHELL",
    `[ ! -e ${PASSED} ] || sleep ${CALM_SEC}; rm -f ${PASSED}; timeout ${LIMIT_SEC} sh -c ${quote(command)} && : >${PASSED}`,
  ],
  interval: "1s",
  timeout: `${CALM_SEC + 2 * LIMIT_SEC}s`,
  retries: 10,
});

const DAY_SEC = 86_400;

/**
 * The health check of a container without one: it passes once the container has stayed up for a while, because the first
 * probe of each start comes after the interval. The next one lasts a day, since there is nothing left to find out. It is run by
 * the engine's init, which every container has, and which takes a missing `sh` (127) as passed: an image may have no shell.
 */
export const aliveProbe = (seconds: number) => ({
  tests: [
    ...["CMD", "/sbin/docker-init", "-s", "-e", "127", "--"],
    ...["sh", "-c", `[ ! -e ${PASSED} ] || exec sleep ${DAY_SEC}; : >${PASSED}`],
  ],
  interval: `${seconds}s`,
  timeout: "24h1m0s",
  retries: 10,
});
