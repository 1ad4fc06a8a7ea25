import pMap from "p-map";
import { poll } from "../../../components/internal/index.ts";
import type { Check } from "../../../stacks/checks/kinds.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { statusOf } from "../../hosts/containers.ts";
import { LabError } from "../../hosts/errors.ts";
import type { HostSessions } from "../../hosts/session.ts";
import { engineAnswers } from "../../hosts/sessions.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import type { ProbeResult } from "./from.ts";
import { kindOf, participantsOf } from "./kinds.ts";
import { checkTimeoutSec, maxHostSlowness, probe } from "./probe.ts";

export interface CheckResult extends ProbeResult {
  readonly check: Check;
  readonly ms: number;
}

export interface Environment {
  readonly checks: readonly Check[];
  readonly hosts: Readonly<Record<string, HostAccess>>;
}

export interface Observer {
  readonly begins: (check: Check) => void;
  readonly ends: (result: CheckResult) => void;
}

export interface VerifyOptions {
  /**
   * Timeout of each check, in seconds, before multiplication by the `slowness` of the slowest host.
   * @default 20
   */
  readonly timeoutSec?: number | undefined;
  /** Receives the progress of the checks. By default, progress is not reported. */
  readonly observer?: Observer | undefined;
}

/**
 * Limits on the number of checks that run in parallel. Most checks only wait, but too many checks
 * would queue behind each other. Environments with slow hosts run fewer checks at once, because the
 * checks compete for those hosts' CPUs.
 */
const CONCURRENCY = { max: 8, min: 2 };
const concurrencyFor = (hosts: Environment["hosts"]): number =>
  Math.max(CONCURRENCY.min, Math.floor(CONCURRENCY.max / maxHostSlowness(hosts)));

/**
 * Runs checks in parallel, and returns the results in the order of the checks. Checks of a
 * `runsAlone` kind run last, one at a time within each kind.
 */
export async function verify(
  { checks, hosts }: Environment,
  options: VerifyOptions = {},
): Promise<CheckResult[]> {
  if (checks.some(needsLocalEngine) && !(await engineAnswers())) {
    throw new LabError("no Docker engine answers, so nothing can be verified");
  }
  const sessions = await preloadSessions({ checks, hosts });
  const limitSec = checkTimeoutSec(hosts, options.timeoutSec);
  const runCheck = async (check: Check): Promise<CheckResult> => {
    options.observer?.begins(check);
    const began = performance.now();
    const probed = await probe(check, sessions, limitSec);
    const result = { check, ...probed, ms: Math.round(performance.now() - began) };
    options.observer?.ends(result);
    return result;
  };
  const exclusiveChecks = checks.filter((check) => kindOf(check).runsAlone);
  const exclusiveKinds = new Set(exclusiveChecks.map(({ kind }) => kind));
  const parallelChecks = checks
    .filter(({ kind }) => !exclusiveKinds.has(kind))
    .sort((a, b) => Number(isSlow(b)) - Number(isSlow(a)));
  const results = await pMap(parallelChecks, runCheck, { concurrency: concurrencyFor(hosts) });
  const runInSequence = (kind: Check["kind"]) =>
    pMap(
      checks.filter((check) => check.kind === kind),
      runCheck,
      { concurrency: 1 },
    );
  const exclusiveResults = await pMap(exclusiveKinds, runInSequence);
  return [...results, ...exclusiveResults.flat()].sort(
    (a, b) => checks.indexOf(a.check) - checks.indexOf(b.check),
  );
}

const needsLocalEngine = (check: Check): boolean =>
  participantsOf(check).some(({ kind, on }) => on === undefined && kind !== "namespace");

/**
 * How long `lab verify` waits for containers whose health is still "starting". `pulumi up` waits
 * for new containers to become healthy, but not for stopped containers that were started again.
 */
const STARTING_MS = 15_000;

/**
 * Returns host sessions that have already listed their containers and networks. Every check needs
 * these lists, so the time to load them should not count towards any one check's duration.
 */
async function preloadSessions({ checks, hosts }: Environment): Promise<HostSessions> {
  const load = async () => {
    const sessions = hostSessions(hosts, {
      containers: valuesOf(checks, ["container", "of", "like"]),
    });
    const local = checks.some(needsLocalEngine) ? [undefined] : [];
    const wanted = [...local, ...valuesOf(checks, ["on", "host", "hosts"])].map(sessions);
    await Promise.allSettled(
      wanted.flatMap((session) => [session.containers(), session.networks()]),
    );
    const found = await Promise.all(wanted.map((session) => session.containers().catch(() => [])));
    const isStarting = found.some((all) =>
      [...all.values()].some((each) => statusOf(each) === "starting"),
    );
    return { sessions, isStarting };
  };
  const end = Date.now() + STARTING_MS;
  const loaded = await poll(load, { until: ({ isStarting }) => !isStarting, end, pauseMs: 500 });
  return loaded.sessions;
}

const isSlow = (check: Check): boolean => kindOf(check).isSlow?.(check) ?? false;

/** Returns the distinct string values of the named fields, at any nesting depth in the checks. */
function valuesOf(checks: readonly Check[], fields: readonly string[]): string[] {
  const found = new Set<string>();
  JSON.stringify(checks, (field, value) => {
    if (fields.includes(field)) {
      for (const each of [value].flat()) {
        if (typeof each === "string") found.add(each);
      }
    }
    return value;
  });
  return [...found];
}
